// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address} from './address.js';
import {data, decode, encode, encodeForUrl, hexadecimal, member, read} from './api.js';
import {keepDraft, may, state} from './state.js';
import {Changed, Part, ask, button, empty, facts, icon, leaseLink, notice, number, pause, revisionLink} from './ui.js';
import {save, size, tell} from './ui.js';
import {views} from './value.js';
import {comparison, pairBefore, timesOf} from './versions.js';

const HISTORY = 'History';
const RENEWAL = 1000;
const WRITE_TIMEOUT_MILLIS = 15_000;
/** A write sends and receives the value, and waits for that as long as a link of 10 kB/s would need. */
const MILLIS_PER_CHARACTER = 0.2;
/** So many later versions are read to find out whether a write without a response took effect. */
const VERSIONS_MAX = 100;

/** Returns the pair that has followed the one on which an edit is based, if the history still shows it. */
async function successorOf(based, current) {
  const version = Number(based?.version ?? 0) + 1;
  let pair = current && Number(current.version) - version < VERSIONS_MAX ? current : undefined;
  while (pair && Number(pair.version) > version) {
    pair = await pairBefore(pair.key, pair.mod_revision);
  }
  return pair && (!based || pair.create_revision === based.create_revision) ? pair : undefined;
}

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
    /** After a write that came too late: `theirs`, its `differences` from the draft, and whether more is `unknown`. */
    conflict: {state: true},
    /** Whether a write has had no response yet, although its request has ended. */
    unanswered: {state: true},
  };
  static follows = ['drafts'];

  get key() {
    return read(this.name);
  }

  /** The edit that is not saved: its `text`, its `language` if that is known, and the pair on which it is `based`. */
  get draft() {
    return this.revision ? undefined : state.drafts.get(this.name);
  }

  /** The name of the key whose editor has had the focus. */
  #focused;

  start() {
    // A browser does not try again to load a module, and the member may be gone when there is a conflict.
    import('./difference.js').catch(console.error);
  }

  willUpdate(changed) {
    if (changed.has('name') || changed.has('revision')) {
      this.view = this.conflict = undefined;
      this.revealed = false;
      this.follow();
    }
  }

  async updated() {
    const name = this.draft && this.name;
    if (name !== this.#focused) {
      this.#focused = name;
      await customElements.whenDefined('kvorum-editor');
      this.draft && this.querySelector('kvorum-editor')?.focus();
    }
  }

  follow() {
    this.found = this.lease = undefined;
    this.repeat(signal => this.renew(signal), RENEWAL, this.again());
  }

  async renew(signal) {
    const {key, revision, found} = this;
    await import('./editor.js');
    signal.throwIfAborted();
    if (!may.read(key)) {
      this.found = {unreadable: empty('lock', 'No permission to read this key')};
    } else if (!revision) {
      const now = found && (await data('key', {key: encodeForUrl(key)}, signal));
      if (!found || String(now.revision) !== String(found.pair?.mod_revision)) {
        await this.load(signal);
      }
      const lease = this.found.pair?.lease;
      this.lease = lease && (await data('lease', {id: hexadecimal(lease)}, signal));
    } else if (!found && revision < state.cluster?.compacted) {
      this.found = {unreadable: empty('history', 'This revision is not in the history', 'It may be compacted.')};
    } else if (!found) {
      await this.load(signal);
    }
  }

  async load(signal) {
    const {key, revision} = this;
    const {kvs: [pair] = []} = await member('kv/range', {key: encode(key), revision}, signal);
    const [value, times] = pair
      ? await Promise.all([views(decode(pair.value), key), timesOf([pair.mod_revision], signal)])
      : [];
    signal.throwIfAborted();
    this.found = {pair, value, time: times?.[pair.mod_revision]};
  }

  /** Carries out an operation, but only if the key is still as it was read. Returns that, and the key after it. */
  async unlessChanged(key, based, operation) {
    const read = {request_range: {key}};
    const compare = [{key, target: 'MOD', result: 'EQUAL', mod_revision: based?.mod_revision ?? 0}];
    const request = {compare, success: [operation, read], failure: [read]};
    const characters = Math.max(operation.request_put?.value.length ?? 0, based?.value?.length ?? 0);
    const timeout = WRITE_TIMEOUT_MILLIS + Math.round(characters * MILLIS_PER_CHARACTER);
    const {succeeded, responses} = await member('kv/txn', request, undefined, timeout);
    return {succeeded, current: responses.at(-1).response_range.kvs?.[0]};
  }

  /** Repeats a put until it gets a response, or its draft is no longer shown. It can succeed only once. */
  async put(name, based, put) {
    try {
      for (;;) {
        try {
          return {...(await this.unlessChanged(put.key, based, {request_put: put})), repeated: this.unanswered};
        } catch (failure) {
          this.unanswered = failure.transient;
          await pause(failure.transient ? RENEWAL : 0);
          if (!failure.transient || !this.isConnected || name !== this.name || !this.draft) {
            throw failure;
          }
        }
      }
    } finally {
      this.unanswered = false;
    }
  }

  write(based) {
    const {name, key, draft} = this;
    const {drafts} = state;
    const put = {key: encode(key), value: encode(draft.text), ignore_lease: Boolean(based?.lease)};
    this.run(async () => {
      const {succeeded, current, repeated} = await this.put(name, based, put);
      // A browser also repeats a request by itself, so the change that has come first may be this one.
      const isOurs = pair => pair && (pair.value ?? '') === put.value;
      const holds = succeeded || isOurs(current);
      const successor = holds ? current : await successorOf(based, current);
      if (drafts !== state.drafts) {
        return;
      }
      if (isOurs(successor)) {
        tell(holds ? 'Saved' : 'Saved, but another client has changed the key since');
        // Text that was typed during the request is not saved yet.
        const later = drafts.get(name);
        keepDraft(name, later && later.text !== draft.text ? {...later, based: holds ? current : based} : undefined);
        this.changed();
      } else {
        const differences = await comparison(key, [decode(current?.value), decode(put.value)], ['Theirs', 'Yours']);
        const unknown = repeated && !successor;
        this.conflict = name === this.name && this.draft ? {theirs: current, differences, unknown} : undefined;
      }
    });
  }

  deleteKey() {
    const content = html`<p><code>${this.name}</code></p><p>Its older values remain until the next compaction.</p>`;
    const {pair} = this.found;
    const request = {key: pair.key};
    const question = {title: 'Delete this key', content, action: 'Delete', danger: true};
    ask({...question, anyway: 'Delete whatever it holds now'}, async (_, {anyway}) => {
      const {succeeded, current} = anyway
        ? {succeeded: (await member('kv/deleterange', request)).deleted}
        : await this.unlessChanged(pair.key, pair, {request_delete_range: request});
      if (current) {
        throw new Changed('Another client has changed this key in the meantime, so it was not deleted.');
      }
      this.changed();
      tell(succeeded ? 'Deleted' : 'The key was deleted already');
    });
  }

  changed() {
    if (this.isConnected) {
      this.conflict = undefined;
      this.dispatchEvent(new Event('changed'));
      this.follow();
    }
  }

  edit({text, language}) {
    keepDraft(this.name, {text, language: text ? language : undefined, based: this.found.pair});
  }

  discard() {
    keepDraft(this.name, undefined);
    this.conflict = undefined;
    this.failure = '';
  }

  conflictView({theirs, differences, unknown}) {
    const outcome = unknown ? 'Your value may have been saved before that: see History.' : 'Nothing was written.';
    const text = `Another client has ${theirs ? 'changed' : 'deleted'} this key in the meantime. ${outcome}`;
    const unleased = this.draft?.based?.lease && !theirs?.lease;
    const warning = unleased ? notice('warn', 'The key no longer has a lease. Your value would never expire.') : '';
    return html`<div class="body">${notice('bad', text)}${warning}${differences}</div>
      <div class="foot">
        <button @click=${this.discard}>Discard my edit</button>
        <button @click=${() => (this.conflict = undefined)}>Continue editing</button>
        <button class="danger" ?disabled=${this.busy} @click=${() => this.write(theirs)}>Overwrite</button>
      </div>`;
  }

  /** The draft stays within reach whatever happens to its key or to the permissions. */
  editor(draft) {
    const languageOf = text => draft.language ?? (/^\s*[[{]/.test(text) ? 'json' : 'text');
    const typed = async ({target}) => {
      const {name} = this;
      keepDraft(name, {...draft, text: target.value});
      // The editor gets its language with the update.
      await this.updateComplete;
      name === this.name && this.draft && keepDraft(name, {...this.draft, problem: target.problem});
    };
    const permitted = may.read(this.key) && may.write(this.key);
    const overtaken = permitted && this.found && this.found.pair?.mod_revision !== draft.based?.mod_revision;
    return html`<div class="body">
        <kvorum-editor .label=${'New value'} .language=${languageOf(draft.text)} .value=${draft.text}
          @input=${typed}></kvorum-editor>
        ${draft.problem ? notice('warn', draft.problem) : ''}
        ${overtaken && !this.busy ? notice('warn', 'The key has changed since you began. Save shows both values.') : ''}
        ${this.unanswered ? notice('warn', 'No response yet. Finding out whether the value was saved…') : ''}
        ${permitted ? '' : notice('bad', 'You no longer have the permission to save this key.')}
      </div>
      <div class="foot">
        <button class="main" id="save" ?disabled=${this.busy || !permitted} @click=${() => this.write(draft.based)}>
          Save</button>
        <button @click=${this.discard}>Discard</button>
        ${button('download', 'Download my edit', () => save('value', [draft.text]))}
      </div>`;
  }

  history(pair) {
    return html`<kvorum-versions .key=${encode(this.key)} .pair=${pair}></kvorum-versions>`;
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
          ? this.history(pair)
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
    const create = () => this.edit({text: ''});
    const shown = this.view === HISTORY;
    return html`${empty('file', this.revision ? 'This key did not exist at this revision' : 'This key does not exist')}
      ${shown ? html`<div class="body">${this.history()}</div>` : ''}
      <div class="foot">
        ${!this.revision && may.write(this.key) ? button('plus', 'Create it', create, 'main') : ''}
        ${shown ? '' : button('history', HISTORY, () => (this.view = HISTORY))}
      </div>`;
  }

  facts({pair, value, time}) {
    const {exists, remaining} = this.lease || {};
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
    const {found, draft, conflict} = this;
    const current = html`<a class="button" href=${address('keys', {key: this.name})}>Current value</a>`;
    const watch = html`<a class="button" href=${address('watch', {prefix: this.name})}>${icon('radio')}Watch</a>`;
    return html`<div class="head">
        <h2 class="mono">${this.crumbs()}</h2>
        ${may.readPrefix(this.key) ? watch : ''}
      </div>
      ${this.revision ? notice('info', `You are viewing this key at revision ${this.revision}.`, current) : ''}
      ${found?.pair ? this.facts(found) : ''}
      ${draft
        ? html`${this.notice()}${conflict ? this.conflictView(conflict) : this.editor(draft)}`
        : this.when(found, () => found.unreadable ?? (found.pair ? this.content(found) : this.missing()))}`;
  }
}

customElements.define('kvorum-pair', Pair);
