// SPDX-License-Identifier: Apache-2.0
import {html, nothing} from 'lit';
import {data, decode, encode, encodeForUrl, member, prefixEnd, read, show} from './api.js';
import {Part, ask, number, save, size, tell} from './ui.js';
import './pair.js';

const PAGE = 500;
const PUTS_PER_REQUEST = 100;
const BYTES_PER_REQUEST = 500_000;

/** All keys as a tree. Each level is read when it is opened, in pages. */
class Keys extends Part {
  static properties = {levels: {state: true}, root: {state: true}, cursor: {state: true}, selected: {state: true}};

  constructor() {
    super();
    /** The levels that were read, by their prefix in base64. */
    this.levels = new Map();
    this.root = '';
    this.cursor = 0;
  }

  start() {
    return this.open(this.root);
  }

  async open(prefix, after = '') {
    await this.run(async () => {
      const page = await data('keys', {prefix, after}, this.signal);
      const known = after ? this.levels.get(prefix).entries : [];
      this.levels = new Map(this.levels).set(prefix, {...page, entries: [...known, ...page.entries]});
    });
  }

  close(prefix) {
    const levels = new Map(this.levels);
    levels.delete(prefix);
    this.levels = levels;
  }

  /** Reads all open levels again, with as many pages as before, and the chosen key. */
  async refresh() {
    for (const [prefix, {entries}] of [...this.levels]) {
      await this.open(prefix);
      for (let level; (level = this.levels.get(prefix)).next && level.entries.length < entries.length; ) {
        await this.open(prefix, level.next);
      }
    }
    const pair = this.querySelector('kvorum-pair');
    if (pair && pair.draft === undefined) {
      await pair.load();
    }
  }

  search(event) {
    event.preventDefault();
    this.levels = new Map();
    this.root = encodeForUrl(read(new FormData(event.target).get('prefix')));
    this.cursor = 0;
    this.open(this.root);
  }

  /** Returns the visible lines of the tree. */
  lines(prefix = this.root, depth = 0) {
    const level = this.levels.get(prefix);
    if (!level) {
      return [];
    }
    const lines = level.entries.flatMap(entry => [{...entry, parent: prefix, depth}, ...(entry.prefix && entry.prefix !== prefix ? this.lines(entry.prefix, depth + 1) : [])]);
    return level.next ? [...lines, {more: level.next, parent: prefix, depth}] : lines;
  }

  async choose(line, index) {
    if (this.querySelector('kvorum-pair textarea') && !line.prefix && !line.more) {
      const sure = await ask('Discard your change', html`<p>The value that you are editing is not saved yet.</p>`, 'Discard', true);
      if (!sure) {
        return;
      }
    }
    this.cursor = index;
    if (line.more) {
      this.open(line.parent, line.more);
    } else if (!line.prefix) {
      this.selected = encode(decode(line.key));
    } else if (this.levels.has(line.prefix)) {
      this.close(line.prefix);
    } else {
      this.open(line.prefix);
    }
  }

  /** Moves to the level above. */
  climb(lines, line) {
    const above = lines.findIndex(other => other.prefix === line?.parent);
    this.cursor = above < 0 ? this.cursor : above;
  }

  move(event) {
    const lines = this.lines();
    const line = lines[this.cursor];
    const open = line?.prefix && this.levels.has(line.prefix);
    const action = {
      ArrowDown: () => (this.cursor = Math.min(this.cursor + 1, lines.length - 1)),
      ArrowUp: () => (this.cursor = Math.max(this.cursor - 1, 0)),
      ArrowRight: () => line?.prefix && !open && this.open(line.prefix),
      ArrowLeft: () => (open ? this.close(line.prefix) : this.climb(lines, line)),
      Enter: () => line && this.choose(line, this.cursor),
    }[event.key];
    if (action) {
      event.preventDefault();
      action();
      this.updateComplete.then(() => this.querySelector('[aria-selected="true"]')?.scrollIntoView({block: 'nearest'}));
    }
  }

  async create() {
    const given = await ask(
      'Create a key',
      html`<label>Key <input name="key" required autofocus value=${show(decode(this.root))}></label>`,
      'Continue',
    );
    if (given) {
      this.selected = encode(read(given.key));
    }
  }

  /** Saves all keys below the prefix as lines of JSON, in the form that the import reads. */
  async export() {
    await this.run(async () => {
      const end = encode(prefixEnd(decode(this.root)));
      const parts = [];
      let key = encode(decode(this.root).length ? decode(this.root) : new Uint8Array(1));
      let revision = 0;
      for (let more = true; more; ) {
        const answer = await member('kv/range', {key, range_end: end, limit: PAGE, revision}, this.signal);
        revision = revision || answer.header.revision;
        const pairs = answer.kvs ?? [];
        parts.push(...pairs.map(pair => `${JSON.stringify({key: pair.key, value: pair.value ?? ''})}\n`));
        more = Boolean(answer.more);
        key = encode(Uint8Array.from([...decode(pairs.at(-1)?.key), 0]));
      }
      save('keys.jsonl', parts);
      tell(`Exported ${number(parts.length)} keys`);
    });
  }

  async import(event) {
    const [file] = event.target.files;
    event.target.value = '';
    const lines = (await file.text()).split('\n').filter(line => line.trim());
    const sure = await ask(
      'Import keys',
      html`<p>Writes ${number(lines.length)} keys of ${file.name}. Keys that exist get the values of the file.</p>`,
      'Import',
      true,
    );
    const done = sure && (await this.run(() => this.write(lines)));
    if (done) {
      tell(`Imported ${number(lines.length)} keys`);
      await this.refresh();
    }
  }

  /** Writes lines of an export, many in one request. */
  async write(lines) {
    let success = [];
    let bytes = 0;
    for (const [index, line] of lines.entries()) {
      try {
        const {key, value} = JSON.parse(line);
        success.push({request_put: {key, value}});
      } catch {
        throw new Error(`Line ${index + 1} of the file is not a key in JSON. The lines before it may be written already.`);
      }
      bytes += line.length;
      const next = lines[index + 1];
      if (!next || success.length === PUTS_PER_REQUEST || bytes + next.length > BYTES_PER_REQUEST) {
        await member('kv/txn', {success}, this.signal);
        success = [];
        bytes = 0;
      }
    }
  }

  /** Returns the part of a key behind the last slash of its level, or the whole key if that is nothing. */
  name(line) {
    const key = decode(line.prefix ?? line.key);
    const level = decode(line.parent);
    return show(key.subarray(level.lastIndexOf(47) + 1)) || show(key);
  }

  line(line, index) {
    const name = line.more ? 'More…' : this.name(line);
    return html`<div role="treeitem" aria-level=${line.depth + 1} aria-selected=${String(index === this.cursor)}
      aria-expanded=${line.prefix ? String(this.levels.has(line.prefix)) : nothing}
      .style=${`padding-left: ${0.5 + line.depth * 1.2}rem`}
      @click=${() => this.choose(line, index)}>
      <span aria-hidden="true">${line.prefix ? (this.levels.has(line.prefix) ? '▾' : '▸') : '·'}</span>
      <span class="name mono">${name}</span>
      ${line.prefix ? html`<span class="quiet">${number(line.keys)} · ${size(line.bytes)}</span>` : ''}
    </div>`;
  }

  render() {
    const level = this.levels.get(this.root);
    return html`<div class="row spread">
        <h1>Keys</h1>
        <form class="row" role="search" @submit=${this.search}>
          <input name="prefix" type="search" placeholder="Keys that begin with…" aria-label="Prefix">
          <button>Show</button>
        </form>
      </div>
      ${this.notice()}
      <div class="keys">
        <div class="panel">
          <p class="quiet">${level ? (level.partly ? 'What you may read' : `${number(level.keys)} keys · ${size(level.bytes)}`) : '…'}</p>
          <div class="tree" role="tree" aria-label="Keys" tabindex="0" @keydown=${this.move}>
            ${this.lines().map((line, index) => this.line(line, index))}
          </div>
          <div class="row">
            <button @click=${this.create}>New key</button>
            <button @click=${this.refresh}>Refresh</button>
            <button @click=${this.export}>Export</button>
            <label class="file">Import<input type="file" @change=${this.import}></label>
          </div>
        </div>
        <div class="panel">
          ${this.selected
            ? html`<kvorum-pair .key=${this.selected} @changed=${this.refresh}></kvorum-pair>`
            : html`<p class="quiet">Choose a key. The arrow keys move in the tree.</p>`}
        </div>
      </div>`;
  }
}

customElements.define('kvorum-keys', Keys);
