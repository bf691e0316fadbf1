// SPDX-License-Identifier: Apache-2.0
import {html, svg} from 'lit';
import {address} from './address.js';
import './chart.js';
import {NOSPACE, condition, lag, links, role, space, toneOf} from './roster.js';
import {RENEWAL, colorAt, readSamples} from './samples.js';
import {memberName, state} from './state.js';
import {Part, ago, capital, clock, count, duration, empty, icon, loading, notice, number} from './ui.js';
import {panel, size, table, tile, time} from './ui.js';
import {verdictOf} from './verdict.js';

const SECONDS = 600;
const DAY = 86400;
const YEAR = 365 * DAY;
const EVENTS_AT_FIRST = 6;
const SEVERITIES = {critical: 'bad', warning: 'warn', note: 'info'};
const EVENTS = {
  leader: 'crown',
  placement: 'crown',
  repair: 'wrench',
  compaction: 'history',
  alarm: 'triangle-alert',
  member: 'server',
  connection: 'server',
  backup: 'archive',
};

const withCode = text => text.split(/(--[a-z][a-z-]+)/).map((part, at) => (at % 2 ? html`<code>${part}</code>` : part));

/** Is the cluster well? The answer of doctor, and what has happened lately. */
export default class Overview extends Part {
  static properties = {samples: {state: true}, allEvents: {state: true}};
  static follows = ['cluster', 'health', 'lost'];

  start() {
    const renew = async signal => {
      const samples = await readSamples(SECONDS, signal);
      const missing = samples.members.filter(one => !one.reachable).map(one => one.name).join(', ');
      this.samples = {missing, requests: samples.byKind(), writes: samples.byMember(['write p99'])};
    };
    this.repeat(renew, RENEWAL);
  }

  /** A ring with one part for each voter, also for one that is being replaced, in the colour of its condition. */
  ring() {
    const {voters: ids = [], members = [], pendingReplacements = []} = state.health ?? {};
    const voters = ids.map(id => [...members, ...pendingReplacements].find(one => one.id === id));
    // If no member has a leader, that is no fault of one.
    const led = voters.some(one => one.role === 'leader');
    const available = one => toneOf(one.state) === 'good' || (one.state === 'leaderless' && !led);
    const running = voters.filter(one => one.role !== 'learner' && available(one)).length;
    const gap = voters.length > 1 ? 22 : 0;
    const part = (one, index) => svg`<circle class=${toneOf(one.state)} r="40" pathLength="360"
      stroke-dasharray="${360 / voters.length - gap} 360"
      transform="rotate(${(360 * index) / voters.length + gap / 2 - 90})"></circle>`;
    const known = voters.length;
    return html`<svg class="ring" viewBox="-48 -48 96 96" role="img"
      aria-label=${known ? `${running} of ${count(voters.length, 'voter')} available` : 'The voters are unknown'}>
      ${voters.length ? voters.map(part) : svg`<circle r="40"></circle>`}
      <text y="2">${known ? `${running}/${voters.length}` : '…'}</text>
      <text y="17" class="small">voters</text>
    </svg>`;
  }

  verdict() {
    const {summary, tone, writes} = verdictOf(state);
    const [, first, rest] = /^(.*?)(?:(?<=\.) (.*))?$/s.exec(summary);
    return html`<section class="hero ${tone} ${tone === 'bad' && !writes ? 'outage' : ''}">
      ${this.ring()}
      <div aria-live="polite"><h1 id="verdict">${first}</h1><p>${rest}</p></div>
    </section>`;
  }

  toleranceTile({failuresTolerated, voters}) {
    const shown = (text, tone) => tile('shield-check', 'Failures tolerated', failuresTolerated, text, tone);
    if (!verdictOf(state).writes) {
      return shown('Writes are unavailable', 'bad');
    }
    return failuresTolerated
      ? shown(`${failuresTolerated === 1 ? 'voter' : 'voters'} can fail without quorum loss`)
      : shown('The next failure can cause quorum loss', voters.length < 3 ? 'warn' : 'bad');
  }

  backupTile({backup, now}) {
    const shown = (value, text, tone) => tile('archive', 'Last verified backup', value, text, tone);
    if (!backup?.lastVerification && !state.cluster.leader) {
      return shown('Unknown', 'The backup status is unavailable');
    }
    if (!backup) {
      return shown('None', html`No member has <code>--backup-to</code>`, 'warn');
    }
    const age = backup.lastVerification ? capital(ago(backup.lastVerification, now)) : 'Never';
    const untested = html`The backup is running. <code>--backup-verify-interval</code> verifies it`;
    return backup.problems.length
      ? shown(age, `The backup has ${count(backup.problems.length, 'problem')}`, 'bad')
      : shown(age, backup.lastVerification ? 'Test restore succeeded' : untested);
  }

  spaceTile({space}) {
    const shown = (value, text, tone) => tile('hard-drive', 'Out of space', value, text, tone);
    const full = state.cluster.alarms.find(({alarm}) => alarm === NOSPACE);
    if (full) {
      return shown('Now', `${memberName(full.member)} has raised the alarm NOSPACE`, 'bad');
    }
    if (!space) {
      return shown('Unknown', 'No member has measured it yet');
    }
    const seconds = space.secondsUntilFull;
    const left = `${size(space.freeBytes)} of ${space.limit} left on ${space.member}`;
    if (seconds === undefined || seconds > YEAR) {
      return shown('Not expected', left);
    }
    return seconds ? shown(`In ${duration(seconds)}`, left, seconds < DAY ? 'warn' : '') : shown('Now', left, 'bad');
  }

  leaderTile({leader, term, revision}) {
    const name = html`<span id="leader">${leader ? memberName(leader) : 'none'}</span>`;
    return tile('crown', 'Leader', name, `Term ${number(term)}, revision ${number(revision)}`, leader ? '' : 'bad');
  }

  finding({severity, where, problem, advice}) {
    const member = where ? html`<strong>${where}:</strong> ` : '';
    return notice(SEVERITIES[severity], html`${member}${withCode(problem)}<p class="quiet">${withCode(advice)}</p>`);
  }

  /** Notes name nothing that is wrong now, so they are folded. */
  findings(all) {
    const {true: notes, false: urgent = []} = Object.groupBy(all, ({severity}) => severity === 'note');
    const folded = notes && html`<details class="hints">
      <summary>${count(notes.length, 'hint')} from doctor</summary>${notes.map(note => this.finding(note))}
    </details>`;
    return [urgent.map(finding => this.finding(finding)), folded];
  }

  members({members, keys, leases}) {
    const row = (one, index) => html`<tr data-member=${one.name}>
      <td class="unbroken"><span class="dot" .style=${`color: var(${colorAt(index)})`}></span>
        <a href=${address('members', {id: one.id})}>${one.name || one.id}</a></td>
      <td>${condition(one)}</td>
      <td>${role(one)}</td>
      <td class="unbroken">${lag(one)}</td>
      <td class="unbroken">${space(one)}</td>
    </tr>`;
    return panel(
      'Members',
      table('Members', ['Member', 'State', 'Role', 'Raft log', 'Database'], members.map(row)),
      html`<span class="quiet small" id="totals">${count(keys, 'key')}, ${count(leases, 'lease')}</span>`,
    );
  }

  eventLog({events, now}) {
    if (!events.length) {
      return empty('clock', 'No events yet', 'Leader changes, failures, repairs, compactions and alarms appear here.');
    }
    const entry = event => html`<li class=${event.bad ? 'bad' : ''}>
      <span class="mark">${icon(EVENTS[event.kind] ?? 'info')}</span>
      <div>${event.text}<time title=${time(event.time)}>${ago(event.time, now)} · ${clock(event.time)}</time></div>
    </li>`;
    // At first, routine that repeats does not hide the rest.
    const distinct = events.filter((event, at) => events.findIndex(({text}) => text === event.text) === at);
    const shown = this.allEvents ? events : distinct.slice(0, EVENTS_AT_FIRST);
    const cut = shown.length < events.length;
    return html`<ol class="event-log">${shown.map(entry)}</ol>
      ${cut ? html`<div class="foot"><button @click=${() => (this.allEvents = true)}>Show all</button></div>` : ''}`;
  }

  render() {
    const {cluster, health} = state;
    if (!cluster) {
      return html`${this.verdict()}${state.lost ? '' : loading()}`;
    }
    const chart = (name, unit, lines) =>
      html`<kvorum-chart name=${name} unit=${unit} span=${SECONDS} .lines=${lines}></kvorum-chart>`;
    return html`${this.verdict()}
      <dl class="tiles">
        ${health ? [this.toleranceTile(health), this.backupTile(health), this.spaceTile(health)] : ''}
        ${this.leaderTile(cluster)}
      </dl>
      ${this.findings(health?.findings ?? [])}
      <div class="overview">
        <div class="stack">
          ${this.members(cluster)}
          ${links()}
          ${this.when(this.samples, ({missing, requests, writes}) => html`<div class="grid">
            ${chart(missing ? `Requests, without ${missing}` : 'Requests', 'rate', requests)}
            ${chart('Write latency, p99', 'millis', writes)}
          </div>`)}
        </div>
        ${panel('Event log', health ? this.eventLog(health) : loading())}
      </div>`;
  }
}
