// SPDX-License-Identifier: Apache-2.0
import {html, nothing} from 'lit';
import {address} from './address.js';
import {data, decode, member, nameOf} from './api.js';
import {Cursor} from './feed.js';
import {Part, count, empty, failed, number, time} from './ui.js';
import {views} from './value.js';

const VERSIONS_AT_ONCE = 10;
const ROWS_AT_ONCE = 2000;

/** Returns when revisions were written, as texts by revision. The member knows some times only roughly. */
export async function timesOf(revisions, signal) {
  const {times} = await data('times', {revisions: [...new Set(revisions)].join()}, signal);
  const text = ({from, to}) => (to - from < 2000 ? time(to) : `before ${time(to + 999)}`);
  return Object.fromEntries(Object.entries(times).map(([revision, span]) => [revision, text(span)]));
}

/** Returns two values of a key side by side, in the best view in which they differ. */
export async function comparison(key, [before, after], titles) {
  const {differences} = await import('./difference.js');
  const values = await Promise.all([views(before, key), views(after, key)]);
  const [old, now] = values.map(value => value.views);
  const pairs = now.map(view => [old.find(({name}) => name === view.name)?.text, view.text]);
  const [left, right] = pairs.find(([one, other]) => one !== undefined && one !== other) ?? [old[0].text, now[0].text];
  const shown = html`<kvorum-differences .titles=${titles} .rows=${differences(left, right)}></kvorum-differences>`;
  return values.some(value => value.secret)
    ? html`<details class="secret"><summary>Show the differences, which contain a secret</summary>${shown}</details>`
    : shown;
}

/** The rows of a comparison. */
class Differences extends Part {
  static properties = {titles: {attribute: false}, rows: {attribute: false}, length: {state: true}};

  willUpdate(changed) {
    if (changed.has('rows')) {
      this.length = ROWS_AT_ONCE;
    }
  }

  render() {
    const side = (text, line, tone) =>
      html`<span class="line ${tone}">${line}</span><pre class=${tone || nothing}>${text}</pre>`;
    const row = each =>
      each.skipped
        ? html`<span class="skipped">${count(each.skipped, 'unchanged line')}</span>`
        : [
            side(each.left, each.leftNumber, each.changed && each.left !== null ? 'removed' : ''),
            side(each.right, each.rightNumber, each.changed && each.right !== null ? 'added' : ''),
          ];
    const rest = this.rows.length - this.length;
    return html`<div class="differences" role="group" aria-label="Differences" tabindex="0">
        ${this.titles.map(title => html`<strong>${title}</strong>`)}${this.rows.slice(0, this.length).map(row)}
      </div>
      ${rest > 0
        ? html`<button @click=${() => (this.length *= 2)}>Show more (${count(rest, 'row')} left)</button>`
        : ''}`;
  }
}

customElements.define('kvorum-differences', Differences);

/** Returns the pair of a key just before a revision; undefined if there was none, or if that is compacted. */
export async function pairBefore(key, revision, signal) {
  try {
    return (await member('kv/range', {key, revision: String(BigInt(revision) - 1n)}, signal)).kvs?.[0];
  } catch (failure) {
    if (!failure.message.includes('is compacted')) {
      throw failure;
    }
    return undefined;
  }
}

/** Returns the last deletion of a key before a revision, as a version. The member reads its whole history for this. */
async function deletionBefore(key, revision, signal) {
  const cursor = new Cursor({key, filters: ['NOPUT']}, 1);
  let found;
  for await (const events of cursor.read(signal)) {
    found = events.findLast(({kv}) => Number(kv.mod_revision) < revision)?.kv ?? found;
    if (cursor.live || cursor.next >= revision) {
      break;
    }
  }
  return found && {...found, deleted: true};
}

/** The values and the deletions of a `key`, up to its `pair` if it has one, and the differences between any two. */
class Versions extends Part {
  static properties = {
    key: {},
    pair: {attribute: false},
    /** The newest one is the first. */
    versions: {state: true},
    /** The two versions that the user has selected. */
    chosen: {state: true},
    compared: {state: true},
  };

  /** Whether the history has nothing before the oldest version. */
  #ended = false;

  willUpdate(changed) {
    if (changed.has('pair') || changed.has('key')) {
      this.read(signal => this.newest(signal));
    }
    if (this.versions?.length > 1 && (changed.has('versions') || changed.has('chosen'))) {
      this.compare();
    }
  }

  /** Tries until it has the versions and their times. */
  read(versions) {
    let done = false;
    this.busy = true;
    const attempt = async signal => {
      if (!done) {
        const list = await versions(signal);
        const untimed = list.filter(one => !this.times?.[one.mod_revision]).map(one => one.mod_revision);
        this.times = {...this.times, ...(await timesOf(untimed.slice(0, 2 * VERSIONS_AT_ONCE), signal))};
        signal.throwIfAborted();
        this.versions = list;
        this.busy = false;
        done = true;
      }
    };
    this.repeat(attempt, 60_000, this.again());
  }

  /** Keeps the versions that are known, if the new ones lead up to them. */
  async newest(signal) {
    const known = this.versions ?? [];
    const first = this.pair ?? (await deletionBefore(this.key, Infinity, signal));
    const list = first ? await this.older([first], signal, known[0]) : [];
    return known.length && list.at(-1)?.mod_revision === known[0].mod_revision ? [...list, ...known.slice(1)] : list;
  }

  /** Adds older versions, back to the creation of the key or to a version that is known. */
  async older(known, signal, end) {
    const list = [...known];
    this.#ended = false;
    while (list.length < known.length + VERSIONS_AT_ONCE && list.at(-1).mod_revision !== end?.mod_revision) {
      const {version, mod_revision: revision} = list.at(-1);
      const before = version === '1' ? undefined : await pairBefore(this.key, revision, signal);
      if (!before) {
        this.#ended = version !== '1';
        break;
      }
      list.push(before);
    }
    return list;
  }

  async earlier(signal) {
    const {versions} = this;
    const oldest = versions.at(-1);
    if (oldest.version !== '1') {
      return this.older(versions, signal);
    }
    const deletion = await deletionBefore(this.key, Number(oldest.mod_revision), signal);
    this.#ended = !deletion;
    return deletion ? this.older([...versions, deletion], signal) : [...versions];
  }

  /** The older and the newer side. */
  get sides() {
    const listed = revision => this.versions.find(one => one.mod_revision === revision);
    const chosen = this.chosen?.map(listed);
    return chosen?.every(Boolean) ? chosen : [this.versions[1], this.versions[0]];
  }

  caption({deleted, mod_revision: revision}) {
    return `${deleted ? 'Deleted at revision' : 'Revision'} ${number(revision)}`;
  }

  async compare() {
    const {sides} = this;
    const id = sides.map(side => side.mod_revision).join();
    if (id !== this.comparing) {
      this.comparing = id;
      const values = sides.map(side => decode(side.value));
      const titles = sides.map(side => this.caption(side));
      const compared = await comparison(decode(this.key), values, titles).catch(failure => failed(failure.message));
      this.compared = id === this.comparing ? compared : this.compared;
    }
  }

  selector(label, index) {
    const {sides} = this;
    const choose = ({target}) => (this.chosen = sides.map(side => side.mod_revision).with(index, target.value));
    const option = one => html`<option value=${one.mod_revision}>
      ${[this.caption(one), this.times[one.mod_revision]].filter(Boolean).join(' · ')}</option>`;
    return html`<label class="grow">${label} <select @change=${choose}>${this.versions.map(option)}</select></label>`;
  }

  updated() {
    // A new version moves the options.
    this.querySelectorAll('select').forEach((select, index) => (select.value = this.sides[index].mod_revision));
  }

  end(oldest) {
    const what = oldest.deleted ? 'deleted' : oldest.version === '1' ? 'created' : 'changed';
    const more = oldest.version === '1' ? 'Look for earlier deletions' : 'Older values';
    const read = () => this.read(signal => this.earlier(signal));
    return html`<p class="quiet">The key was ${what} at revision ${number(oldest.mod_revision)}.
        ${this.#ended ? 'Nothing older is in the history since the last compaction.' : ''}</p>
      ${this.#ended ? '' : html`<button ?disabled=${this.busy} @click=${read}>${more}</button>`}`;
  }

  comparisonView() {
    const [older] = this.sides;
    const link = address('keys', {key: nameOf(this.key), revision: older.mod_revision});
    return html`<div class="row fields">${this.selector('Compare', 0)}${this.selector('With', 1)}</div>
      ${this.compared}
      ${older.deleted ? '' : html`<p><a href=${link}>Show the previous value</a></p>`}`;
  }

  render() {
    return this.when(this.versions, versions =>
      versions.length
        ? html`${versions.length > 1 ? this.comparisonView() : empty('history', 'No older values')}
            ${this.end(versions.at(-1))}`
        : empty('history', 'No older values', 'This key has not existed since the last compaction.'));
  }
}

customElements.define('kvorum-versions', Versions);
