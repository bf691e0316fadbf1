// SPDX-License-Identifier: Apache-2.0
import {html, nothing} from 'lit';
import {compare, data, decode, encodeForUrl, nameOf, read, show, startsWith} from './api.js';
import {state} from './state.js';
import {Part, ask, clock, count, empty, icon, iconButton, loading, size} from './ui.js';

const SLASH = 47;
const RENEWAL = 1000;
const MATCHES_AT_ONCE = 100;
/** The lines that are no keys. */
const MOVES = {earlier: 'Previous…', later: 'Next…', jump: 'Go to…', more: 'More…'};

const idOf = ({key, prefix, move, parent}) => (move ? `${move} ${parent}` : key ? `key ${key}` : `prefix ${prefix}`);

/**
 * The keys with a prefix as a tree, or those with a text in their name as a list. Each open level shows one page, and
 * follows the changes. The event `choose` has the name of a key.
 */
class Tree extends Part {
  static properties = {
    /** These three are as people type them. */
    root: {},
    search: {},
    selected: {},
    /** The pages that were read, by the prefix of their level in base64. */
    levels: {state: true},
    /** The id of a line. */
    cursor: {state: true},
  };

  /** Which page of each open level is wanted. Actions change only this; one task reads the pages. */
  #open = new Map();
  /** The name of a key to which the tree has yet to move. */
  #wanted;
  #matches = 0;

  get top() {
    return encodeForUrl(read(this.root));
  }

  /** The directory under the cursor, as people type it; undefined if the cursor is not in one. */
  get directory() {
    const line = this.lines().find(one => idOf(one) === this.cursor);
    return line && nameOf(line.prefix ?? line.parent);
  }

  willUpdate(changed) {
    if (changed.has('root') || changed.has('search')) {
      this.levels = new Map();
      this.cursor = undefined;
      this.#open = new Map([[this.top, {}]]);
      this.#matches = MATCHES_AT_ONCE;
    }
    if (['root', 'search', 'selected'].some(name => changed.has(name))) {
      this.#wanted = this.selected;
      this.follow();
    }
  }

  follow() {
    this.repeat(signal => this.renew(signal), RENEWAL, this.again());
  }

  /** Reads all open levels again. */
  refresh() {
    this.#open = new Map([...this.#open].map(([prefix, position]) => [prefix, {...position}]));
    this.#wanted = this.selected;
    this.follow();
  }

  async renew(signal) {
    await (this.search ? this.find(signal) : this.readLevels(signal));
    if (this.#wanted) {
      await this.reveal(read(this.#wanted), signal);
      this.#wanted = undefined;
    }
  }

  /** Whether the store has not changed since a page was read. */
  isCurrent({revision}) {
    return revision !== undefined && revision === state.cluster?.revision;
  }

  async readLevels(signal) {
    if (!this.levels.has(this.top)) {
      const [only, second] = (await this.readPage(this.top, {}, signal)).entries;
      if (only?.prefix && !second) {
        this.#open.set(only.prefix, {});
      }
    }
    const isMissing = prefix => this.levels.get(prefix)?.position !== this.#open.get(prefix);
    const due = [...this.#open.keys()].filter(prefix => isMissing(prefix) || !this.isCurrent(this.levels.get(prefix)));
    for (const prefix of due.sort((left, right) => isMissing(right) - isMissing(left))) {
      await this.readPage(prefix, this.#open.get(prefix), signal);
    }
  }

  async readPage(prefix, wanted, signal) {
    const revision = state.cluster?.revision;
    const page = await data('keys', {prefix, ...wanted}, signal);
    signal.throwIfAborted();
    const position = {after: page.from};
    this.#open.set(prefix, position);
    this.levels = new Map(this.levels).set(prefix, {...page, position, revision});
    return page;
  }

  /** Searches until it has found enough. Only a search of one request is repeated when keys change. */
  async find(signal) {
    const {top: prefix} = this;
    const position = this.#open.get(prefix);
    let level = this.levels.get(prefix);
    if (level?.position !== position || (level.requests === 1 && !level.next && !this.isCurrent(level))) {
      level = {entries: [], examined: 0, requests: 0, position, revision: state.cluster?.revision, time: Date.now()};
    }
    while (!level.requests || (level.next && level.entries.length < this.#matches)) {
      const page = await data('search', {prefix, after: level.next, text: encodeForUrl(read(this.search))}, signal);
      signal.throwIfAborted();
      const entries = [...level.entries, ...page.entries];
      const examined = level.examined + page.examined;
      level = {...level, next: page.next, entries, examined, requests: level.requests + 1};
      this.levels = new Map([[prefix, level]]);
    }
  }

  /** Opens the levels above a key, and moves to it. */
  async reveal(key, signal) {
    const leads = entry => (entry.prefix ? startsWith(key, decode(entry.prefix)) : !compare(decode(entry.key), key));
    for (let prefix = this.top; !this.search && prefix !== undefined && startsWith(key, decode(prefix)); ) {
      const leading = page => page?.entries.find(entry => entry.prefix !== prefix && leads(entry));
      let page = this.levels.get(prefix);
      if (!leading(page)) {
        page = await this.readPage(prefix, {}, signal);
      }
      if (!leading(page) && page.next && compare(decode(page.next), key) <= 0) {
        page = await this.readPage(prefix, {after: encodeForUrl(key)}, signal);
      }
      prefix = leading(page)?.prefix;
    }
    this.moveTo(this.lines().find(line => line.key && leads(line)));
  }

  /** Returns the visible lines. */
  lines(prefix = this.top, depth = 0) {
    const {entries = [], from, next} = this.levels.get(prefix) ?? {};
    const moves = (...names) => names.filter(Boolean).map(move => ({move, parent: prefix, depth}));
    const lines = entries.flatMap(entry => [
      {...entry, parent: prefix, depth},
      ...(entry.prefix && entry.prefix !== prefix ? this.lines(entry.prefix, depth + 1) : []),
    ]);
    return this.search
      ? [...lines, ...moves(next && entries.length && 'more')]
      : [...moves((from || next) && 'jump', from && 'earlier'), ...lines, ...moves(next && 'later')];
  }

  /** Closes a level, and those below it. */
  close(prefix) {
    const isOutside = ([other]) => !startsWith(decode(other), decode(prefix));
    this.#open = new Map([...this.#open].filter(isOutside));
    this.levels = new Map([...this.levels].filter(isOutside));
  }

  turnTo(prefix, position) {
    const shown = this.levels.get(prefix);
    this.close(prefix);
    this.#open.set(prefix, position);
    shown && this.levels.set(prefix, shown);
    this.cursor = shown ? idOf({move: 'jump', parent: prefix}) : this.cursor;
  }

  async choose(line) {
    const {key, prefix, move, parent} = line;
    const {from, next} = this.levels.get(parent);
    this.cursor = idOf(line);
    if (key) {
      this.dispatchEvent(new CustomEvent('choose', {detail: nameOf(key)}));
      return;
    }
    if (move === 'jump') {
      const content = html`<label>Show the keys from this one on
        <input name="key" class="mono" autofocus value=${nameOf(parent)}></label>`;
      await ask({title: 'Go to a key', content, action: 'Go'}, given =>
        this.turnTo(parent, {after: encodeForUrl(read(given.key))}));
    } else if (move === 'more') {
      this.#matches += MATCHES_AT_ONCE;
    } else if (move) {
      this.turnTo(parent, move === 'later' ? {after: next} : {before: from});
    } else {
      this.#open.has(prefix) ? this.close(prefix) : this.turnTo(prefix, {});
    }
    this.#wanted = undefined;
    this.follow();
    move === 'more' || this.moveTo(this.lines().find(one => idOf(one) === this.cursor));
  }

  /** Scrolls only the tree, and not the page around it. */
  async moveTo(target) {
    if (target) {
      this.cursor = idOf(target);
      await this.updateComplete;
      const tree = this.querySelector('[role=tree]');
      const line = this.querySelector('.cursor');
      if (line && (line.offsetTop < tree.scrollTop || line.offsetTop + 32 > tree.scrollTop + tree.clientHeight)) {
        tree.scrollTop = line.offsetTop - tree.clientHeight / 2;
      }
    }
  }

  /** Returns where the cursor is; at the first line if its own has gone. */
  indexIn(lines) {
    return Math.max(0, lines.findIndex(line => idOf(line) === this.cursor));
  }

  press(event) {
    const lines = this.lines();
    const index = this.indexIn(lines);
    const line = lines[index];
    const open = this.levels.has(line.prefix);
    const action = {
      ArrowDown: () => this.moveTo(lines[index + 1]),
      ArrowUp: () => this.moveTo(lines[index - 1]),
      ArrowRight: () => line.prefix && !open && this.choose(line),
      ArrowLeft: () => (open ? this.choose(line) : this.moveTo(lines.find(other => other.prefix === line.parent))),
      Enter: () => this.choose(line),
    }[event.key];
    if (action) {
      event.preventDefault();
      action();
    }
  }

  /** Returns the part of a key behind the last slash of its level. A search shows the whole key, and marks the text. */
  label(line) {
    const key = decode(line.prefix ?? line.key);
    if (!this.search) {
      return show(key.subarray(decode(line.parent).lastIndexOf(SLASH) + 1)) || show(key);
    }
    const name = show(key);
    const at = name.search(new RegExp(this.search.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'iu'));
    const end = at + this.search.length;
    return at < 0 ? name : html`${name.slice(0, at)}<mark>${name.slice(at, end)}</mark>${name.slice(end)}`;
  }

  line(line, index, cursor) {
    const open = this.levels.has(line.prefix);
    const leaf = line.move ? 'ellipsis' : line.lease ? 'timer' : 'file';
    const picture = line.prefix ? `chevron-${open ? 'down' : 'right'}` : leaf;
    return html`<div role="treeitem" id="line-${index}" class=${index === cursor ? 'cursor' : ''}
      aria-level=${line.depth + 1} aria-expanded=${line.prefix ? open : nothing}
      aria-selected=${Boolean(line.key) && nameOf(line.key) === this.selected}
      .style=${`--depth: ${line.depth}`} @click=${() => this.choose(line)}>
      ${icon(picture)}<span class="name mono">${MOVES[line.move] ?? this.label(line)}</span>
      ${line.prefix ? html`<span class="quiet small">${count(line.keys, 'key')} · ${size(line.bytes)}</span>` : ''}
    </div>`;
  }

  summary({entries, next, examined, partly, keys, bytes, requests, time}) {
    if (this.search) {
      const scope = `${next ? 'the first ' : ''}${count(examined, 'key')}`;
      const age = next || requests > 1 ? ` at ${clock(time)}` : '';
      return `${count(entries.length, 'match', 'matches')} in ${scope}${age}`;
    }
    return partly ? 'Keys that you can read' : `${count(keys, 'key')} · ${size(bytes)}`;
  }

  none({next, partly}) {
    if (this.search) {
      return next ? loading() : empty('search', 'No matching keys');
    }
    return empty('inbox', partly ? 'No keys that you can read' : this.root ? 'No key has this prefix' : 'No keys yet');
  }

  render() {
    const lines = this.lines();
    const cursor = this.indexIn(lines);
    return this.when(this.levels.get(this.top), level => html`
      <div class="head">
        <span class="quiet small" role="status">${this.summary(level)}</span>
        ${iconButton('refresh-cw', 'Refresh', this.refresh)}
      </div>
      ${lines.length
        ? html`<div class="tree" role="tree" aria-label="Keys" tabindex="0" @keydown=${this.press}
            aria-activedescendant="line-${cursor}">
            ${lines.map((line, index) => this.line(line, index, cursor))}
          </div>`
        : this.none(level)}`);
  }
}

customElements.define('kvorum-tree', Tree);
