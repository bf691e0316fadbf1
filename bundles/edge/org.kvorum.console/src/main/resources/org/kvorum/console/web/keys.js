// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address, go, refine} from './address.js';
import {data, decode, encode, encodeForUrl, member, nameOf, read, show} from './api.js';
import {startJob} from './jobs.js';
import './pair.js';
import {keepDraft, may, state} from './state.js';
import {exportKeys, importKeys, pairsOf, revisionsOf} from './transfer.js';
import './tree.js';
import {Part, ask, badge, count, empty, heading, icon, notice, number, save, searchField, size} from './ui.js';
import {table, tell} from './ui.js';
import {preview} from './value.js';

const TYPING_MILLIS = 200;
const PREVIEW_ROWS = 200;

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

  async create() {
    const content = html`<label>Key <input name="key" class="mono" required autofocus value=${this.root}></label>`;
    let name;
    let exists;
    const confirmed = await ask({title: 'New key', content, action: 'Continue'}, async given => {
      const key = read(given.key);
      if (!may.read(key) || !may.write(key)) {
        throw new Error('You need read and write permission for this key.');
      }
      name = show(key);
      exists = (await member('kv/range', {key: encode(key), keys_only: true})).kvs;
    });
    // The editor can take the focus only after the dialog has closed.
    if (confirmed) {
      exists ? tell('This key exists already') : keepDraft(name, state.drafts.get(name) ?? {text: ''});
      this.open(name);
    }
  }

  /** Offers what is selected, and then all that the page shows. */
  async export() {
    const {root, query: {search}} = this;
    const prefixes = [...new Set([this.querySelector('kvorum-tree').directory ?? root, root])];
    let scopes;
    await this.run(async () => {
      const usage = prefix => data('keys', {prefix: encodeForUrl(read(prefix))}, this.signal);
      const scope = async prefix => ({prefix, ...(await usage(prefix))});
      scopes = [...(search ? [{prefix: root, search}] : []), ...(await Promise.all(prefixes.map(scope)))];
    });
    if (!scopes) {
      return;
    }
    const label = ({prefix, search, keys, bytes}) => {
      const below = prefix ? html` under <code>${prefix}</code>` : '';
      return search
        ? html`The keys${below} that contain <code>${search}</code>`
        : html`${prefix ? 'The' : 'The whole store:'} ${count(keys, 'key')}${below} (${size(bytes)})`;
    };
    const choice = (scope, at) =>
      html`<label class="line"><input type="radio" name="scope" value=${at} ?checked=${!at}><span>${label(scope)}</span>
      </label>`;
    const content = html`${scopes.map(choice)}<p>The file contains the values unencrypted, also secrets.</p>`;
    ask({title: 'Export keys', content, action: 'Export'}, given => {
      const {prefix, search = '', keys} = scopes[given.scope];
      startJob({title: 'The export'}, async (signal, report) => {
        const progress = done => report(`Read ${count(done, 'key')}.`, keys ? done / keys : undefined);
        const lines = await exportKeys(read(prefix), read(search), signal, progress);
        save('keys.jsonl', lines);
        return `Exported ${count(lines.length, 'key')}`;
      });
    });
  }

  import(event) {
    const field = event.target;
    const [file] = field.files;
    this.run(async () => {
      const pairs = pairsOf(await file.text().finally(() => (field.value = '')));
      const forbidden = pairs.find(pair => !may.read(decode(pair.key)) || !may.write(decode(pair.key)));
      if (forbidden) {
        throw new Error(`You need read and write permission for ${nameOf(forbidden.key)}. Nothing was written.`);
      }
      // A transaction has the key twice.
      const large = pairs.find(({key, value}) => ((2 * key.length + value.length) * 3) / 4 > state.session.requestBytes);
      if (large) {
        throw new Error(`The value of ${nameOf(large.key)} exceeds --max-request-bytes. Nothing was written.`);
      }
      await this.confirmImport(file.name, pairs);
      this.refresh();
    });
  }

  confirmImport(name, pairs) {
    const look = async signal => {
      const revisions = await revisionsOf(pairs, signal);
      const existingFirst = (left, right) => !revisions[left] - !revisions[right];
      const first = [...pairs.keys()].sort(existingFirst).slice(0, PREVIEW_ROWS);
      const line = ({key, value}) => preview(decode(value), decode(key));
      return {revisions, first, values: await Promise.all(first.map(at => line(pairs[at])))};
    };
    const binary = pairs.some(pair => /\\x[0-9a-f]{2}/.test(nameOf(pair.key)));
    const content = ({revisions, first, values}) => {
      const existing = revisions.filter(Boolean).length;
      const row = (at, index) => html`<tr>
        <td>${revisions[at] ? badge('bad', 'Overwrite') : badge('good', 'Create')}</td>
        <td class="half mono">${nameOf(pairs[at].key)}</td><td class="half">${values[index]}</td>
      </tr>`;
      return html`<p>${name}: ${number(pairs.length - existing)} to create, ${number(existing)} to overwrite. Imported
          keys have no lease. ${first.length < pairs.length ? `These are the first ${first.length}.` : ''}</p>
        ${binary ? notice('warn', 'Some keys are not text. Check that the file has base64, and not plain text.') : ''}
        <div class="limited">${table('Preview', ['Change', 'Key', 'Value'], first.map(row))}</div>`;
    };
    const question = {title: 'Import keys', content, action: 'Import', look, anyway: 'Overwrite whatever is there'};
    return ask(question, async (_, {facts, anyway, report}) => {
      await importKeys(pairs, anyway ? undefined : facts.revisions, done => report(`Wrote ${count(done, 'key')}…`));
      tell(`Imported ${count(pairs.length, 'key')}`);
    });
  }

  actions() {
    const undo = address('backups', {prefix: this.root});
    return html`${this.root && may.act ? html`<a class="button" href=${undo}>${icon('undo-2')}Undo</a>` : ''}
      ${may.change && may.readPrefix(read(this.root))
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
