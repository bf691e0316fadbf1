// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address, go, refine} from './address.js';
import {decode, encode, member, nameOf, read, show} from './api.js';
import './pair.js';
import {may, publish, state} from './state.js';
import {exportKeys, importKeys, pairsOf} from './transfer.js';
import './tree.js';
import {Part, ask, count, empty, heading, icon, save, searchField, tell} from './ui.js';

const TYPING_MILLIS = 200;

/** The keys with a `prefix` or a `search` text on the left, and one `key`, perhaps at a `revision`, on the right. */
export default class Keys extends Part {
  get root() {
    return this.query.prefix ?? '';
  }

  /** Shows a key, and keeps the tree as it is. */
  open(key) {
    go('keys', {...this.query, key, revision: undefined});
  }

  refresh() {
    this.querySelector('kvorum-tree').refresh();
  }

  type(search) {
    clearTimeout(this.typing);
    this.typing = setTimeout(() => this.isConnected && refine('keys', {...this.query, search}), TYPING_MILLIS);
  }

  create() {
    const content = html`<label>Key <input name="key" class="mono" required autofocus value=${this.root}></label>`;
    ask({title: 'New key', content, action: 'Continue'}, async given => {
      const key = read(given.key);
      if (!may.read(key) || !may.write(key)) {
        throw new Error('You need read and write permission for this key.');
      }
      const {kvs} = await member('kv/range', {key: encode(key), keys_only: true});
      if (!kvs && !state.drafts.has(show(key))) {
        publish('drafts', state.drafts.set(show(key), {text: '', language: 'text'}));
      }
      this.open(show(key));
    });
  }

  export() {
    this.run(async () => {
      const lines = await exportKeys(read(this.root), this.signal);
      save('keys.jsonl', lines);
      tell(`Exported ${count(lines.length, 'key')}`);
    });
  }

  import(event) {
    const [file] = event.target.files;
    event.target.value = '';
    this.run(async () => {
      const pairs = pairsOf(await file.text());
      const forbidden = pairs.find(pair => !may.write(decode(pair.key)));
      if (forbidden) {
        throw new Error(`You have no permission to write ${nameOf(forbidden.key)}. Nothing was written.`);
      }
      const keys = count(pairs.length, 'key');
      const content = html`<p>Writes the ${keys} of ${file.name}. Existing keys are overwritten.
        Imported keys have no lease.</p>`;
      if (await ask({title: 'Import keys', content, action: 'Import'}, () => importKeys(pairs))) {
        tell(`Imported ${keys}`);
      }
      this.refresh();
    });
  }

  actions() {
    const undo = address('backups', {prefix: this.root});
    return html`${this.root && may.administer ? html`<a class="button" href=${undo}>${icon('undo-2')}Undo</a>` : ''}
      ${may.readPrefix(read(this.root))
        ? html`<button ?disabled=${this.busy} @click=${this.export}>${icon('download')}Export</button>`
        : ''}
      ${may.writeSomething
        ? html`<label class="button">${icon('upload')}Import
              <input class="unseen" type="file" @change=${this.import}></label>
            <button class="main" @click=${this.create}>${icon('plus')}New key</button>`
        : ''}`;
  }

  render() {
    const {key, revision, search = ''} = this.query;
    const list = address('keys', {prefix: this.root, search});
    const wider = address('keys', {...this.query, prefix: undefined});
    const text = this.root
      ? html`Keys with the prefix <code>${this.root}</code>. <a href=${wider}>Show all</a>`
      : 'Browse, search and edit the data.';
    return html`${heading('Keys', text, this.actions())}
      ${this.notice()}
      <div class="keys ${key ? 'chosen' : ''}">
        <div class="panel list">
          <div class="body" role="search">
            ${searchField('Search keys', search, next => this.type(next))}
          </div>
          <kvorum-tree .root=${this.root} .search=${search} .selected=${key && show(read(key))}
            @choose=${event => this.open(event.detail)}></kvorum-tree>
        </div>
        <div class="panel detail">
          ${key
            ? html`<a class="back" href=${list}>${icon('arrow-left')}All keys</a>
                <kvorum-pair .name=${show(read(key))} .revision=${revision} @changed=${this.refresh}></kvorum-pair>`
            : empty('key-round', 'No key selected', 'Use the arrow keys to navigate the tree. Press / to search.')}
        </div>
      </div>`;
  }
}
