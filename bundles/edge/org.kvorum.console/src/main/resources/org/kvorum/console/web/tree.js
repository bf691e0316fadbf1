// SPDX-License-Identifier: Apache-2.0
import {html, nothing} from 'lit';
import {data, decode, encodeForUrl, nameOf, read, show, startsWith} from './api.js';
import {Part, count, empty, icon, iconButton, loading, size} from './ui.js';

const SLASH = 47;
/** A key from an address is looked for in this many pages of each level. */
const PAGES_MAX = 10;
const MATCHES_AT_ONCE = 100;

/**
 * The keys with a prefix as a tree, or those with a text in their name as a list. Each level is read when it is opened,
 * in pages. The event `choose` has the name of a key.
 */
class Tree extends Part {
  static properties = {
    /** These three are as people type them. */
    root: {},
    search: {},
    selected: {},
    /** The levels that were read, by their prefix in base64. */
    levels: {state: true},
    cursor: {state: true},
  };

  get top() {
    return encodeForUrl(read(this.root));
  }

  willUpdate(changed) {
    if (changed.has('root') || changed.has('search')) {
      this.reading = this.again();
      this.levels = new Map();
      this.cursor = 0;
      this.ready = this.run(async () => {
        await this.open(this.top);
        const [only, second] = this.levels.get(this.top).entries;
        if (only?.prefix && !second) {
          await this.open(only.prefix);
        }
      });
    }
    if (this.selected && (changed.has('selected') || changed.has('search') || changed.has('root'))) {
      this.ready.then(opened => opened && this.run(() => this.find(this.selected)));
    }
  }

  /** A key that is not in the levels may be newer than they are. */
  async find(name) {
    if (!(await this.reveal(name)) && !this.search) {
      await this.refresh();
      await this.reveal(name);
    }
  }

  /** Reads the first page of a level, or a further one. A search goes on until it has found enough. */
  async open(prefix, after = '') {
    const {reading, search} = this;
    let level = after ? this.levels.get(prefix) : {entries: [], examined: 0};
    const enough = level.entries.length + MATCHES_AT_ONCE;
    do {
      const page = search
        ? await data('search', {prefix, after, text: encodeForUrl(read(search))}, reading)
        : await data('keys', {prefix, after}, reading);
      reading.throwIfAborted();
      level = {...page, entries: [...level.entries, ...page.entries], examined: level.examined + page.examined};
      this.levels = new Map(this.levels).set(prefix, level);
      after = page.next;
    } while (search && after && level.entries.length < enough);
  }

  /** Opens the levels above a key, and moves to it. Returns whether it was found. */
  async reveal(name) {
    const key = read(name);
    const leads = entry => (entry.prefix ? startsWith(key, decode(entry.prefix)) : nameOf(entry.key) === name);
    for (let prefix = this.top, pages = 0; prefix !== undefined && startsWith(key, decode(prefix)); ) {
      if (!this.levels.has(prefix)) {
        await this.open(prefix);
      }
      const {entries, next} = this.levels.get(prefix);
      const found = entries.find(entry => entry.prefix !== prefix && leads(entry));
      if (!found && next && !this.search && pages++ < PAGES_MAX) {
        await this.open(prefix, next);
      } else {
        prefix = found?.prefix;
      }
    }
    const index = this.lines().findIndex(line => line.key && leads(line));
    if (index >= 0) {
      this.moveTo(index);
    }
    return index >= 0;
  }

  /** Reads all open levels again, with as many entries as before. */
  refresh() {
    return this.run(async () => {
      for (const [prefix, {entries}] of [...this.levels]) {
        await this.open(prefix);
        for (let level; (level = this.levels.get(prefix)).next && level.entries.length < entries.length; ) {
          await this.open(prefix, level.next);
        }
      }
    });
  }

  /** Returns the visible lines. */
  lines(prefix = this.top, depth = 0) {
    const {entries = [], next} = this.levels.get(prefix) ?? {};
    const lines = entries.flatMap(entry => [
      {...entry, parent: prefix, depth},
      ...(entry.prefix && entry.prefix !== prefix ? this.lines(entry.prefix, depth + 1) : []),
    ]);
    return next && entries.length ? [...lines, {more: next, parent: prefix, depth}] : lines;
  }

  choose(line, index) {
    this.cursor = index;
    if (line.key) {
      this.dispatchEvent(new CustomEvent('choose', {detail: nameOf(line.key)}));
    } else if (this.levels.has(line.prefix)) {
      this.levels = new Map([...this.levels].filter(([prefix]) => prefix !== line.prefix));
    } else if (!(line.more && this.busy)) {
      this.run(() => this.open(line.prefix ?? line.parent, line.more));
    }
  }

  /** Scrolls only the tree, and not the page around it. */
  async moveTo(index) {
    this.cursor = index;
    await this.updateComplete;
    const tree = this.querySelector('[role=tree]');
    const line = this.querySelector('.cursor');
    if (line && (line.offsetTop < tree.scrollTop || line.offsetTop + 32 > tree.scrollTop + tree.clientHeight)) {
      tree.scrollTop = line.offsetTop - tree.clientHeight / 2;
    }
  }

  press(event) {
    const lines = this.lines();
    const line = lines[this.cursor] ?? lines[0];
    const open = this.levels.has(line.prefix);
    const above = lines.findIndex(other => other.prefix === line.parent);
    const action = {
      ArrowDown: () => this.moveTo(Math.min(this.cursor + 1, lines.length - 1)),
      ArrowUp: () => this.moveTo(Math.max(this.cursor - 1, 0)),
      ArrowRight: () => line.prefix && !open && this.choose(line, this.cursor),
      ArrowLeft: () => (open ? this.choose(line, this.cursor) : above >= 0 && this.moveTo(above)),
      Enter: () => this.choose(line, this.cursor),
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
    const at = name.toLowerCase().indexOf(this.search.toLowerCase());
    const end = at + this.search.length;
    return at < 0 ? name : html`${name.slice(0, at)}<mark>${name.slice(at, end)}</mark>${name.slice(end)}`;
  }

  line(line, index) {
    const open = this.levels.has(line.prefix);
    const leaf = line.more ? 'ellipsis' : line.lease ? 'timer' : 'file';
    const picture = line.prefix ? `chevron-${open ? 'down' : 'right'}` : leaf;
    return html`<div role="treeitem" id="line-${index}" class=${index === this.cursor ? 'cursor' : ''}
      aria-level=${line.depth + 1} aria-expanded=${line.prefix ? open : nothing}
      aria-selected=${Boolean(line.key) && nameOf(line.key) === this.selected}
      .style=${`--depth: ${line.depth}`} @click=${() => this.choose(line, index)}>
      ${icon(picture)}<span class="name mono">${line.more ? 'More…' : this.label(line)}</span>
      ${line.prefix ? html`<span class="quiet small">${count(line.keys, 'key')} · ${size(line.bytes)}</span>` : ''}
    </div>`;
  }

  summary({entries, next, examined, partly, keys, bytes}) {
    if (this.search) {
      return `${count(entries.length, 'match', 'matches')} in ${next ? 'the first ' : ''}${count(examined, 'key')}`;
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
    return this.when(this.levels.get(this.top), level => html`
      <div class="head">
        <span class="quiet small" role="status">${this.summary(level)}</span>
        ${iconButton('refresh-cw', 'Refresh', this.refresh)}
      </div>
      ${lines.length
        ? html`<div class="tree" role="tree" aria-label="Keys" tabindex="0" @keydown=${this.press}
            aria-activedescendant="line-${Math.min(this.cursor, lines.length - 1)}">
            ${lines.map((line, index) => this.line(line, index))}
          </div>`
        : this.none(level)}`);
  }
}

customElements.define('kvorum-tree', Tree);
