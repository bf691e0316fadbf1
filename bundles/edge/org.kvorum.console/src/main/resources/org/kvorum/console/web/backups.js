// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {data, decode, stream} from './api.js';
import {isRunning, startJob} from './jobs.js';
import {state} from './state.js';
import {Part, ago, badge, capital, clock, count, empty, heading, icon, measured, notice, number} from './ui.js';
import {panel, save, size, table, tile, time} from './ui.js';
import './undo.js';

const RENEWAL = 5000;
const SNAPSHOTS_MAX = 10;
/** A member may prepare a large snapshot for some time. */
const SILENCE_MILLIS = 300_000;

const revision = value => (value === undefined ? '?' : number(value));

/** The recovery window, the download of a snapshot, and the undo of a prefix. */
export default class Backups extends Part {
  static properties = {backup: {state: true}};
  static follows = ['jobs'];

  start() {
    this.repeat(async signal => (this.backup = await data('backups', {}, signal)), RENEWAL);
  }

  /** Saves nothing unless the database has come to its end, followed by its hash. */
  download() {
    startJob({title: 'The download of a snapshot', id: 'snapshot'}, async (signal, report) => {
      const parts = [];
      let bytes = 0;
      let ends = 0;
      const answers = stream('maintenance/snapshot', {}, signal, {silence: () => SILENCE_MILLIS});
      for await (const {blob, remaining_bytes: rest = 0} of answers) {
        // The browser keeps large blobs on its disk.
        parts.push(new Blob([decode(blob)]));
        bytes += parts.at(-1).size;
        report(`Received ${size(bytes)}.`, bytes / (bytes + Number(rest)));
        ends += Number(rest) ? 0 : 1;
      }
      if (ends < 2) {
        throw new Error('The snapshot is not complete, so it was not saved. Try again.');
      }
      save(`snapshot-${time(Date.now()).replace(/[ :]/g, '-')}.db`, parts);
      return `Saved a snapshot of ${size(bytes)}`;
    });
  }

  tiles({target, writer, lagMillis, lastSnapshot, lastVerification, problems}) {
    const now = state.health?.now ?? Date.now();
    const timeTile = (picture, name, millis) =>
      tile(picture, name, millis ? capital(ago(millis, now)) : 'Never', millis ? time(millis) : '');
    const lag = lagMillis ? `${measured(lagMillis / 1000)} s behind` : problems.length ? 'Failing' : 'Up to date';
    return html`<dl class="tiles">
      ${tile('archive', 'Continuous backup', writer ? lag : 'Not running',
        html`${writer ? `${writer} writes to` : ''} <code>${target}</code>`, problems.length || !writer ? 'bad' : '')}
      ${timeTile('database', 'Last snapshot', lastSnapshot)}
      ${timeTile('shield-check', 'Last verification', lastVerification)}
    </dl>`;
  }

  /** A table of the spans of time. Each one is also a band on a common axis, with a mark for each snapshot. */
  recoveryWindow({timelines, history, unreadable}) {
    const spans = [
      {...history, source: 'Revision history', snapshots: []},
      ...timelines.flatMap(({spans, snapshots, current}) =>
        spans.map(span => ({
          ...span,
          source: current ? 'Backup' : 'Backup (other timeline)',
          snapshots: snapshots.filter(snapshot => snapshot.time >= span.from && snapshot.time <= span.to),
        })),
      ),
    ];
    const end = Math.max(state.health?.now ?? Date.now(), ...spans.map(span => span.to ?? 0));
    const begin = Math.min(...spans.map(span => span.from ?? end));
    const percent = millis => (100 * (millis - begin)) / Math.max(1, end - begin);
    const band = ({from, to = end, snapshots}) => html`<div class="band" aria-hidden="true">
      <span class="span" .style=${`left: ${percent(from)}%; right: ${100 - percent(to)}%`}></span>
      ${snapshots.map(snapshot => html`<span class="snapshot" .style=${`left: ${percent(snapshot.time)}%`}></span>`)}
    </div>`;
    const row = span => html`<tr>
      <td class="unbroken">${span.source}</td>
      <td class="unbroken">${span.from ? time(span.from) : 'Unknown'}</td>
      <td class="unbroken">${span.to ? time(span.to) : 'Now'}</td>
      <td class="number">${revision(span.firstRevision)} to ${revision(span.lastRevision)}</td>
      <td class="wide">${span.from ? band(span) : ''}</td>
    </tr>`;
    const columns = ['Source', 'From', 'To', '#Revisions', '_Chart'];
    return html`${unreadable ? notice('bad', unreadable) : ''}
      ${panel('Recovery window', table('Recovery window', columns, spans.map(row)))}`;
  }

  snapshots({timelines}) {
    const snapshots = timelines.flatMap(timeline => timeline.snapshots).sort((left, right) => right.time - left.time);
    const tested = verified => (verified ? badge('good', `Verified at ${clock(verified)}`) : badge('', 'Not verified'));
    const verification = ({verified, usable}) => (usable ? tested(verified) : badge('bad', 'Not usable'));
    const row = snapshot => html`<tr>
      <td class="unbroken">${time(snapshot.time)}</td><td class="number">${revision(snapshot.revision)}</td>
      <td class="number">${size(snapshot.bytes)}</td>
      <td class="wide">${verification(snapshot)}</td>
    </tr>`;
    return panel(
      snapshots.length > SNAPSHOTS_MAX ? `The newest of ${count(snapshots.length, 'snapshot')}` : 'Snapshots',
      snapshots.length
        ? table('Snapshots', ['Time', '#Revision', '#Size', 'Verification'], snapshots.slice(0, SNAPSHOTS_MAX).map(row))
        : empty('database', 'No snapshot yet', 'The first one is taken when the backup starts.'),
    );
  }

  render() {
    const download = html`<button ?disabled=${isRunning('snapshot')} @click=${this.download}>
      ${icon('download')}Download a snapshot</button>`;
    const off = html`No member has <code>--backup-to</code>, so only the history since the last compaction can be
      restored, and only while the cluster is running.`;
    return html`${heading('Backups', 'Point-in-time recovery, for a prefix or for the entire cluster.', download)}
      ${this.when(this.backup, backup => html`
        ${backup.target ? this.tiles(backup) : notice('warn', off)}
        ${[...new Set([backup, ...backup.timelines].flatMap(one => one.problems))].map(text => notice('bad', text))}
        ${this.recoveryWindow(backup)}
        <kvorum-undo .query=${this.query}></kvorum-undo>
        ${backup.target ? this.snapshots(backup) : ''}`)}`;
  }
}
