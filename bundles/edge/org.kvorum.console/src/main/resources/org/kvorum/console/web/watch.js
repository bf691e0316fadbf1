// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address, go} from './address.js';
import {compare, decode, nameOf, prefixEnd, read} from './api.js';
import {Feed} from './feed.js';
import {may, state} from './state.js';
import {Part, badge, button, clock, count, empty, fieldsOf, heading, keyLink, loading, notice, number} from './ui.js';
import {panel, revisionLink, table, time} from './ui.js';
import {timesOf} from './versions.js';

const ROWS_AT_ONCE = 200;
/** The list changes at most this often, so that it can be read, and many changes cost little. */
const DRAWING_MILLIS = 250;
const CHANGES = {created: ['good', 'Created'], changed: ['info', 'Changed'], deleted: ['bad', 'Deleted']};

/** The changes below a `prefix`: from now on, `from` a revision on and perhaps `until` one, or of one `revision`. */
export default class Watch extends Part {
  /** While the list is paused: the `rows` at that time, and how many of the newest are `skipped`. */
  static properties = {paused: {state: true}};
  static follows = ['cluster', 'lost'];

  #feed;
  #drawing;

  willUpdate(changed) {
    if (changed.has('query')) {
      this.follow();
    }
  }

  /** Continues the last watch if it has this address, as after a login. */
  follow() {
    const {prefix = '', from, until, revision} = this.query;
    const id = address('watch', {prefix, from, until, revision});
    if (state.feed?.id !== id) {
      const [first, last] = [revision ?? from, revision ?? until].map(text => Number(text) || undefined);
      state.feed = {id, feed: new Feed(prefix, first, last)};
    }
    const {feed} = state.feed;
    const signal = this.again();
    this.#feed = feed;
    this.paused = undefined;
    const receive = (request, works) => feed.complete || feed.follow(request, () => this.draw(works));
    if (this.permitted) {
      this.repeat(receive, DRAWING_MILLIS, signal);
      this.repeat(request => this.readTimes(request), DRAWING_MILLIS, signal);
    }
  }

  get permitted() {
    return may.readPrefix(read(this.query.prefix ?? ''));
  }

  draw(works) {
    works();
    this.#drawing ??= setTimeout(() => {
      this.#drawing = undefined;
      this.requestUpdate();
    }, DRAWING_MILLIS);
  }

  /** The rows on the screen, the newest one first. */
  get shown() {
    const {rows, skipped = 0} = this.paused ?? this.#feed;
    return rows.slice(Math.max(0, rows.length - skipped - ROWS_AT_ONCE), rows.length - skipped).reverse();
  }

  async readTimes(signal) {
    const rows = this.shown.filter(row => !row.arrived && !row.time);
    if (rows.length) {
      const times = await timesOf(rows.map(row => row.revision), signal);
      rows.forEach(row => (row.time = times[row.revision] ?? '–'));
      this.requestUpdate();
    }
  }

  restart(event) {
    const fields = fieldsOf(event);
    state.feed = undefined;
    address('watch', fields) === location.hash ? this.follow() : go('watch', fields);
  }

  /** Stops the list, and moves it by a number of rows into the past. Changes are still received. */
  hold(rows) {
    this.paused = {rows: this.paused?.rows ?? [...this.#feed.rows], skipped: (this.paused?.skipped ?? 0) + rows};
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
    const {cursor, complete} = this.#feed;
    const when = one => (one.arrived ? clock(one.arrived) : one.time?.replace(time(Date.now()).slice(0, 11), ''));
    // The link of a deletion leads to the value that was lost.
    const row = one => html`<tr>
      <td class="unbroken quiet">${when(one)}</td>
      <td class="number">${revisionLink(one.revision)}</td>
      <td>${badge(...CHANGES[one.change])}</td>
      <td class="half">${keyLink(one.name, one.revision - (one.change === 'deleted' ? 1 : 0))}</td>
      <td class="half">${one.value}</td>
    </tr>`;
    const {shown} = this;
    if (shown.length) {
      return html`${table('Changes', ['Time', '#Revision', 'Change', 'Key', 'Value'], shown.map(row))}${this.pages()}`;
    }
    if (complete || this.paused) {
      return empty('inbox', 'No changes');
    }
    return cursor.live ? empty('radio', 'Waiting for changes', 'They appear here as they happen.') : loading();
  }

  pages() {
    const {rows, skipped = 0} = this.paused ?? this.#feed;
    const {dropped} = this.#feed;
    const older = skipped + ROWS_AT_ONCE < rows.length;
    const earlier = dropped && address('watch', {prefix: this.query.prefix, ...dropped});
    return html`<div class="foot">
      ${skipped ? html`<button @click=${() => this.hold(-ROWS_AT_ONCE)}>Newer</button>` : ''}
      ${older ? html`<button @click=${() => this.hold(ROWS_AT_ONCE)}>Older</button>` : ''}
      ${earlier ? html`<a href=${earlier}>Revisions ${number(dropped.from)} to ${number(dropped.until)}</a>` : ''}
    </div>`;
  }

  controls() {
    const {cursor, complete} = this.#feed;
    if (complete) {
      return '';
    }
    if (this.paused) {
      return [badge('', 'Paused'), button('play', 'Resume', () => (this.paused = undefined))];
    }
    const live = cursor.live && !state.lost && state.cluster?.leader;
    return [live ? badge('good', 'Live') : badge('warn', 'Behind'), button('pause', 'Pause', () => this.hold(0))];
  }

  render() {
    const {prefix = '', from = '', revision} = this.query;
    const {total, cursor} = this.#feed;
    return html`${heading('Watch', revision ? `The changes of revision ${revision}.` : 'Changes, as they happen.')}
      <form class="row fields" @submit=${this.restart}>
        <label class="grow">Key prefix
          <input name="prefix" class="mono" placeholder="all keys" .value=${prefix}></label>
        <label>From revision
          <input name="from" type="number" min="1" placeholder="now" .value=${revision ?? from}></label>
        <button class="main">Watch</button>
      </form>
      ${this.notice()}${cursor.gaps.map(text => notice('warn', text))}
      ${this.permitted
        ? panel(count(total, 'change'), this.list(), this.controls())
        : html`<div class="panel">${this.forbidden()}</div>`}`;
  }
}
