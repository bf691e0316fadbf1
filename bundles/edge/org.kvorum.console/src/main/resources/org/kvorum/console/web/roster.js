// SPDX-License-Identifier: Apache-2.0
// The ways to show a member, which the overview and the page of the members share.
import {html} from 'lit';
import {memberName, state} from './state.js';
import {badge, bar, capital, count, facts, icon, panel, size} from './ui.js';

export const NOSPACE = 1;

const NEARLY_FULL = 0.8;
const TONES = {
  healthy: 'good', connected: 'good', waiting: 'warn', repairing: 'warn', leaderless: 'warn', lagging: 'warn',
};
const WORDS = {failing: 'Repair failing', 'cut-off': 'Cut off'};
const LINKS = {
  good: ['good', 'Good'],
  unstable: ['', 'Some delays'],
  unknown: ['', 'Unknown'],
  lossy: ['warn', 'Packet loss'],
  down: ['bad', 'Down'],
  'drops-large': ['bad', 'Drops large packets'],
};

/** Returns the tone of a state in doctor's report. */
export const toneOf = found => TONES[found] ?? 'bad';

const diagnosed = one => state.health?.members.find(other => other.id === one.id);

/** Returns the condition of a member as a word and a tone. Doctor's word counts, but it may be some seconds old. */
export function conditionOf(one) {
  const found = diagnosed(one)?.state;
  if (!one.name && (!found || found === 'down')) {
    return {word: 'Not started', tone: 'warn'};
  }
  if (!found || (found === 'down' && one.reachable)) {
    return {word: 'Checking…', tone: ''};
  }
  if (found === 'healthy' && state.cluster.alarms.some(({member, alarm}) => member === one.id && alarm === NOSPACE)) {
    return {word: 'No space', tone: 'bad'};
  }
  return {word: WORDS[found] ?? capital(found), tone: toneOf(found)};
}

export function condition(one) {
  const {word, tone} = conditionOf(one);
  return badge(tone, word);
}

export const role = one =>
  one.id === state.cluster.leader
    ? html`<span class="leader">${icon('crown')}Leader</span>`
    : one.learner ? 'Learner' : one.reachable ? 'Follower' : 'Voter';

/** Without a leader, no member knows the end of the log. */
export function lag(one) {
  const {behind} = one;
  const progress = diagnosed(one)?.progress;
  if (progress) {
    return html`<span title=${progress.text}>${Math.floor((100 * progress.done) / progress.total)}% received</span>
      ${bar(`Repair progress of ${one.name}`, progress.done / progress.total, 'warn')}`;
  }
  const stuck = ['cut-off', 'lagging'].includes(diagnosed(one)?.state);
  if (behind === undefined || (!behind && stuck) || !state.cluster.leader) {
    return '–';
  }
  return behind ? `${count(behind, 'entry', 'entries')} behind` : 'Up to date';
}

/** A panel with the links between all members, or with those of one. */
export function links(id) {
  const entry = ({members, quality, roundTripMillis: millis}) => [
    members.map(each => memberName(each)).join(' – '),
    html`${badge(...LINKS[quality])} <span class="small">${millis === undefined ? '' : `${millis || '< 1'} ms`}</span>`,
  ];
  const shown = state.health?.links.filter(link => !id || link.members.includes(id)) ?? [];
  const legend = html`<span class="quiet small">Quality and round-trip time</span>`;
  return shown.length ? panel('Links', facts(shown.map(entry), 'across links'), legend) : '';
}

/** The bar and its text show the same two numbers. */
export function space(one) {
  if (one.size === undefined) {
    return '–';
  }
  if (!(one.quota > 0)) {
    return html`${size(one.size)} <span class="quiet">without a quota</span>`;
  }
  const part = one.size / one.quota;
  return html`${size(one.size)} <span class="quiet">of ${size(one.quota)} quota</span>
    ${bar(`Quota usage of ${one.name}`, part, part > NEARLY_FULL ? 'warn' : '')}`;
}
