// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address} from './address.js';
import {data, decode, encode, hexadecimal, member, read} from './api.js';
import {may, publish, state} from './state.js';
import {Part, ask, button, empty, facts, icon, leaseLink, notice, number, revisionLink, save, size} from './ui.js';
import {tell} from './ui.js';
import {views} from './value.js';
import {comparison, timesOf} from './versions.js';

const HISTORY = 'History';
const LEASE_MILLIS = 2000;

/** One key with its value: shows, changes and deletes it. */
class Pair extends Part {
  static properties = {
    /** The key, as people type it. */
    name: {},
    /** The revision at which it is shown; undefined for the current value. */
    revision: {},
    /** The `pair` if it exists, the readings of its `value`, and its `time`; or why it is `unreadable`. */
    found: {state: true},
    view: {state: true},
    revealed: {state: true},
    lease: {state: true},
    /** After a write that came too late: `theirs`, and its `differences` from the draft. */
    conflict: {state: true},
  };
  static follows = ['drafts'];

  get key() {
    return read(this.name);
  }

  /** The edit that is not saved: its `text` and `language`, and the pair on which it is `based`. */
  get draft() {
    return this.revision ? undefined : state.drafts.get(this.name);
  }

  keep(name, draft) {
    draft ? state.drafts.set(name, draft) : state.drafts.delete(name);
    publish('drafts', state.drafts);
  }

  willUpdate(changed) {
    if (changed.has('name') || changed.has('revision')) {
      this.found = this.view = undefined;
      this.revealed = false;
      this.load();
    }
  }

  load() {
    const signal = this.again();
    const {key, revision} = this;
    this.conflict = this.lease = undefined;
    return this.run(async () => {
      if (!may.read(key)) {
        this.found = {unreadable: empty('lock', 'No permission to read this key')};
        return;
      }
      if (revision && !(revision >= Math.max(1, state.cluster?.compacted ?? 1))) {
        this.found = {unreadable: empty('history', 'This revision is not in the history', 'It may be compacted.')};
        return;
      }
      const [{kvs: [pair] = []}] = await Promise.all([
        member('kv/range', {key: encode(key), revision}, signal),
        import('./editor.js'),
      ]);
      const [value, times] = pair
        ? await Promise.all([views(decode(pair.value), key), timesOf([pair.mod_revision], signal)])
        : [];
      signal.throwIfAborted();
      this.found = {pair, value, time: times?.[pair.mod_revision]};
      if (pair?.lease && !revision) {
        const id = hexadecimal(pair.lease);
        this.repeat(async request => (this.lease = await data('lease', {id}, request)), LEASE_MILLIS, signal);
      }
    });
  }

  /** Carries out an operation, but only if the key is still as it was read. Returns the answer. */
  unlessChanged(key, based, operation) {
    return member('kv/txn', {
      compare: [{key, target: 'MOD', result: 'EQUAL', mod_revision: based?.mod_revision ?? 0}],
      success: [operation],
      failure: [{request_range: {key}}],
    });
  }

  write(based) {
    const {name, key, draft} = this;
    const put = {key: encode(key), value: encode(draft.text), ignore_lease: Boolean(based?.lease)};
    this.run(async () => {
      const answer = await this.unlessChanged(put.key, based, {request_put: put});
      if (answer.succeeded) {
        tell('Saved');
        // Text that was typed during the request is not saved yet.
        const later = state.drafts.get(name);
        const saved = {...based, mod_revision: answer.header.revision};
        this.keep(name, later && later.text !== draft.text ? {...later, based: saved} : undefined);
        await this.changed();
      } else {
        const theirs = answer.responses[0].response_range.kvs?.[0];
        const differences = await comparison(key, [decode(theirs?.value), decode(put.value)], ['Theirs', 'Yours']);
        this.conflict = name === this.name ? {theirs, differences} : undefined;
      }
    });
  }

  async deleteKey() {
    const content = html`<p><code>${this.name}</code></p><p>Its older values remain until the next compaction.</p>`;
    const {pair} = this.found;
    await ask({title: 'Delete this key', content, action: 'Delete', danger: true}, async () => {
      const {succeeded} = await this.unlessChanged(pair.key, pair, {request_delete_range: {key: pair.key}});
      await this.changed();
      if (!succeeded) {
        throw new Error('Another client has changed this key in the meantime, so it was not deleted.');
      }
      tell('Deleted');
    });
  }

  changed() {
    this.dispatchEvent(new Event('changed'));
    return this.load();
  }

  async edit({text, language}) {
    this.keep(this.name, {text, language, based: this.found.pair});
    await this.updateComplete;
    this.querySelector('kvorum-editor').focus();
  }

  discard() {
    this.keep(this.name, undefined);
    this.load();
  }

  conflictView({theirs, differences}) {
    const text = `Another client has ${theirs ? 'changed' : 'deleted'} this key in the meantime. Nothing was written.`;
    const unleased = this.draft?.based?.lease && !theirs?.lease;
    const warning = unleased ? notice('warn', 'The key no longer has a lease. Your value would never expire.') : '';
    return html`<div class="body">${notice('bad', text)}${warning}${differences}</div>
      <div class="foot">
        <button @click=${this.discard}>Discard my edit</button>
        <button @click=${() => (this.conflict = undefined)}>Continue editing</button>
        <button class="danger" ?disabled=${this.busy} @click=${() => this.write(theirs)}>Overwrite</button>
      </div>`;
  }

  editor(draft) {
    const typed = ({target}) => this.keep(this.name, {...draft, text: target.value, problem: target.problem});
    return html`<div class="body">
        <kvorum-editor .label=${'New value'} .language=${draft.language} .value=${draft.text}
          @input=${typed}></kvorum-editor>
        ${draft.problem ? notice('warn', draft.problem) : ''}
      </div>
      <div class="foot">
        <button class="main" id="save" ?disabled=${this.busy} @click=${() => this.write(draft.based)}>Save</button>
        <button @click=${this.discard}>Discard</button>
      </div>`;
  }

  reader({pair, value}) {
    const shown = value.views.find(({name}) => name === this.view) ?? value.views[0];
    const chosen = this.view === HISTORY ? HISTORY : shown.name;
    const tab = name =>
      html`<button aria-pressed=${name === chosen} @click=${() => (this.view = name)}>${name}</button>`;
    return html`<div class="tabs" role="group" aria-label="Views of the value">
        ${[...value.views.map(view => view.name), HISTORY].map(tab)}
      </div>
      <div class="body">
        ${chosen === HISTORY
          ? html`<kvorum-versions .pair=${pair}></kvorum-versions>`
          : html`<kvorum-editor .readOnly=${true} .language=${shown.language} .value=${shown.text}>
            </kvorum-editor>`}
      </div>`;
  }

  content({pair, value}) {
    const hidden = value.secret && !this.revealed;
    const writable = !this.revision && may.write(this.key);
    const editable = writable && !hidden && value.views.find(view => view.editable);
    const cover = empty('eye-off', 'This value is a secret', 'It is hidden by default.');
    return html`${hidden ? cover : this.reader(this.found)}
      <div class="foot">
        ${hidden ? button('eye', 'Show the secret', () => (this.revealed = true)) : ''}
        ${this.revealed ? button('eye-off', 'Hide', () => (this.revealed = false)) : ''}
        ${editable ? button('pencil', 'Edit', () => this.edit(editable)) : ''}
        ${!hidden ? button('download', 'Save as file', () => save('value', [decode(pair.value)])) : ''}
        ${writable ? button('trash-2', 'Delete', this.deleteKey, 'danger') : ''}
        ${writable && !hidden && !editable ? html`<span class="quiet small">Only text can be edited.</span>` : ''}
      </div>`;
  }

  missing() {
    const create = () => this.edit({text: '', language: 'text'});
    return html`${empty('file', this.revision ? 'This key did not exist at this revision' : 'This key does not exist')}
      ${!this.revision && may.write(this.key)
        ? html`<div class="foot">${button('plus', 'Create it', create, 'main')}</div>`
        : ''}`;
  }

  facts({pair, value, time}) {
    const {exists, remaining} = this.lease ?? {};
    const left = exists === false ? ', expired' : remaining >= 0 ? `, ${number(remaining)} s left` : '';
    return facts([
      ['Content', `${value.kind}, ${size(decode(pair.value).length)}`],
      ['Revision', revisionLink(pair.mod_revision)],
      time && ['Written', time],
      ['Version', number(pair.version)],
      ['Create revision', revisionLink(pair.create_revision)],
      pair.lease && ['Lease', html`${leaseLink(hexadecimal(pair.lease))}${left}`],
    ], 'across');
  }

  /** The name of the key, in which each level leads to its keys. */
  crumbs() {
    const parts = this.name.match(/.[^/]*\/?/gs);
    const link = (part, index) =>
      html`<a href=${address('keys', {prefix: parts.slice(0, index + 1).join('')})}>${part}</a>`;
    return html`${parts.slice(0, -1).map(link)}${parts.at(-1)}`;
  }

  render() {
    const current = html`<a class="button" href=${address('keys', {key: this.name})}>Current value</a>`;
    const watch = html`<a class="button" href=${address('watch', {prefix: this.name})}>${icon('radio')}Watch</a>`;
    return html`<div class="head">
        <h2 class="mono">${this.crumbs()}</h2>
        ${may.readPrefix(this.key) ? watch : ''}
      </div>
      ${this.revision ? notice('info', `You are viewing this key at revision ${this.revision}.`, current) : ''}
      ${this.when(this.found, found => {
        const {draft, conflict} = this;
        const rest = () => (draft ? this.editor(draft) : found.pair ? this.content(found) : this.missing());
        const known = found.pair ? this.facts(found) : '';
        return found.unreadable ?? html`${known}${conflict ? this.conflictView(conflict) : rest()}`;
      })}`;
  }
}

customElements.define('kvorum-pair', Pair);
