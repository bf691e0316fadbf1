// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address, go} from './address.js';
import {compare, decode, nameOf, prefixEnd, prefixRange, read, refusal, stream} from './api.js';
import {may, state} from './state.js';
import {Part, badge, button, count, empty, fieldsOf, heading, keyLink, loading, number, panel, pause} from './ui.js';
import {revisionLink, table, time} from './ui.js';
import {preview} from './value.js';
import {timesOf} from './versions.js';

const EVENTS_MAX = 200;
/** The list changes at most this often, so that it can be read, and many changes cost little. */
const DRAWING_MILLIS = 250;

/** The changes below a `prefix`: from now on, `from` a revision on, or those of one `revision`. */
export default class Watch extends Part {
  static properties = {rows: {state: true}, total: {state: true}, phase: {state: true}};

  willUpdate(changed) {
    if (changed.has('query')) {
      const {prefix = '', from, revision} = this.query;
      this.request = {...prefixRange(read(prefix)), start_revision: Number(revision ?? from) || undefined};
      this.rows = [];
      this.arrived = [];
      this.total = 0;
      this.follow();
    }
  }

  /** Goes on after the last change that was received: after a lost connection, and when the tab is seen again. */
  follow() {
    const signal = this.again();
    const attempt = request =>
      this.receive(request).catch(failure => {
        if (request.aborted) {
          throw failure;
        }
        this.phase = 'connecting';
        if (failure.status === 0) {
          throw failure;
        }
        this.halt('failed');
        this.failure = failure.message;
      });
    this.phase = may.readPrefix(read(this.query.prefix ?? '')) ? 'connecting' : 'forbidden';
    if (this.phase === 'connecting') {
      this.repeat(attempt, 1000, signal);
    }
  }

  async receive(signal) {
    const only = Number(this.query.revision);
    let present;
    for await (const answer of stream('watch', {create_request: this.request}, signal)) {
      if (answer.canceled) {
        const compacted = `The history before revision ${number(answer.compact_revision)} is compacted.`;
        throw refusal(answer.compact_revision ? compacted : answer.cancel_reason, 400);
      }
      present ??= Number(answer.header.revision);
      this.request.start_revision ??= present + 1;
      this.phase = 'running';
      this.lost = '';
      const events = answer.events ?? [];
      for (const {type, kv} of events.filter(event => !only || Number(event.kv.mod_revision) === only)) {
        this.request.start_revision = Number(kv.mod_revision) + 1;
        // Only a new change arrives when it happens.
        this.arrived.push({type, kv, time: kv.mod_revision > present ? time(Date.now()) : undefined});
        this.total++;
      }
      this.arrived = this.arrived.slice(-EVENTS_MAX);
      this.drawing ??= this.draw()
        .catch(failure => (this.failure = failure.message))
        .finally(() => (this.drawing = undefined));
      if (only && events.length) {
        this.halt('complete');
        return;
      }
    }
  }

  async draw() {
    while (this.arrived.length) {
      const {request} = this;
      const events = this.arrived.splice(0).reverse();
      const past = events.filter(event => !event.time).map(event => event.kv.mod_revision);
      const times = past.length ? await timesOf(past, this.signal) : {};
      const row = async ({type, kv, time}) => ({
        time: time ?? times[kv.mod_revision] ?? '–',
        revision: kv.mod_revision,
        change: type === 'DELETE' ? ['bad', 'Deleted'] : kv.version === '1' ? ['good', 'Created'] : ['info', 'Changed'],
        name: nameOf(kv.key),
        // The link of a deletion leads to the value that was lost.
        shownAt: type === 'DELETE' ? kv.mod_revision - 1 : kv.mod_revision,
        value: type === 'DELETE' ? '' : await preview(decode(kv.value), decode(kv.key)),
      });
      const rows = await Promise.all(events.map(row));
      if (request === this.request) {
        this.rows = [...rows, ...this.rows].slice(0, EVENTS_MAX);
      }
      await pause(DRAWING_MILLIS);
    }
  }

  halt(phase) {
    this.again();
    this.phase = phase;
  }

  /** Offers the prefixes that the user may read. */
  forbidden() {
    const prefixes = state.session.permissions
      .filter(({key, end, read}) => read && compare(prefixEnd(decode(key)), decode(end)) === 0)
      .map(({key}) => nameOf(key));
    const links = prefixes.map(prefix => html` <a href=${address('watch', {...this.query, prefix})}>${prefix}</a>`);
    return empty('lock', 'No permission to read all of these keys', html`Choose a longer prefix. ${links}`);
  }

  list() {
    const row = one => html`<tr>
      <td class="unbroken quiet">${one.time.replace(time(Date.now()).slice(0, 11), '')}</td>
      <td class="number">${revisionLink(one.revision)}</td>
      <td>${badge(...one.change)}</td>
      <td class="half">${keyLink(one.name, one.shownAt)}</td>
      <td class="half">${one.value}</td>
    </tr>`;
    if (this.rows.length) {
      return table('Changes', ['Time', '#Revision', 'Change', 'Key', 'Value'], this.rows.map(row));
    }
    if (this.phase === 'forbidden') {
      return this.forbidden();
    }
    if (this.phase === 'running' && !this.total) {
      return empty('radio', 'Waiting for changes', 'They appear here as they happen.');
    }
    return this.phase === 'connecting' || this.total ? loading() : empty('inbox', 'No changes');
  }

  render() {
    const {prefix = '', from = '', revision} = this.query;
    const controls = {
      running: [badge('good', 'Live'), button('pause', 'Pause', () => this.halt('paused'))],
      paused: [badge('', 'Paused'), button('play', 'Resume', this.follow)],
    };
    const newest = this.total > EVENTS_MAX ? ` (showing the last ${EVENTS_MAX})` : '';
    return html`${heading('Watch', revision ? `The changes of revision ${revision}.` : 'Changes, as they happen.')}
      <form class="row fields" @submit=${event => go('watch', fieldsOf(event))}>
        <label class="grow">Key prefix
          <input name="prefix" class="mono" placeholder="all keys" .value=${prefix}></label>
        <label>From revision
          <input name="from" type="number" min="1" placeholder="now" .value=${revision ?? from}></label>
        <button class="main">Watch</button>
      </form>
      ${this.notice()}
      ${panel(count(this.total, 'change') + newest, this.list(), controls[this.phase])}`;
  }
}
