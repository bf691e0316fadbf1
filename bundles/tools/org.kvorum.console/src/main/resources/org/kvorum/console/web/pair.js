// SPDX-License-Identifier: Apache-2.0
import {html, nothing} from 'lit';
import {decode, encode, member, show} from './api.js';
import {Part, ask, number, save, size, tell} from './ui.js';
import {differences, views} from './value.js';

const VERSIONS_MAX = 20;

/** One key with its value: shows, changes and deletes it, and shows its older values. */
class Pair extends Part {
  static properties = {
    /** The key in base64. */
    key: {},
    pair: {state: true},
    view: {state: true},
    draft: {state: true},
    theirs: {state: true},
    versions: {state: true},
    left: {state: true},
    /** The older versions whose differences are shown. */
    opened: {state: true},
  };

  willUpdate(changed) {
    if (changed.has('key')) {
      this.load();
    }
  }

  load() {
    this.pair = this.draft = this.theirs = this.versions = this.left = undefined;
    return this.run(async () => {
      const {key} = this;
      const answer = await member('kv/range', {key}, this.signal);
      if (key === this.key) {
        this.pair = answer.kvs?.[0] ?? null;
        this.readLease();
      }
    });
  }

  async readLease() {
    if (this.pair?.lease) {
      await this.run(async () => {
        const lease = await member('lease/timetolive', {ID: this.pair.lease}, this.signal);
        this.left = Number(lease.TTL);
      });
      clearInterval(this.timer);
      this.timer = setInterval(() => this.countDown(), 1000);
      this.signal.addEventListener('abort', () => clearInterval(this.timer));
    }
  }

  /** Reads the key again when its lease has ended, unless it is being edited. */
  countDown() {
    if (this.left > 0) {
      this.left--;
    } else if (this.draft === undefined) {
      clearInterval(this.timer);
      this.load();
    }
  }

  get bytes() {
    return decode(this.pair.value);
  }

  /** The draft with the line ends of the old value: a text area knows only one kind. */
  get written() {
    return this.windows ? this.draft.replaceAll('\n', '\r\n') : this.draft;
  }

  edit(text) {
    this.windows = text.includes('\r\n');
    this.draft = text.replaceAll('\r\n', '\n');
  }

  /** Writes the draft, but only if nobody else has changed the key since it was read. */
  async write() {
    await this.run(async () => {
      const answer = await member('kv/txn', {
        compare: [{key: this.key, target: 'MOD', result: 'EQUAL', mod_revision: this.pair?.mod_revision ?? 0}],
        success: [{request_put: {key: this.key, value: encode(this.written), ignore_lease: Boolean(this.pair?.lease)}}],
        failure: [{request_range: {key: this.key}}],
      });
      if (answer.succeeded) {
        tell('Saved');
        await this.load();
        this.changed();
      } else {
        this.theirs = answer.responses[0].response_range.kvs?.[0] ?? null;
      }
    });
  }

  /** Continues with the draft after a conflict: the next write replaces what the other user has written. */
  overwrite() {
    this.pair = this.theirs;
    this.theirs = undefined;
    this.write();
  }

  /** Deletes the key, but only if nobody else has changed it since it was read. */
  async deleteKey() {
    const sure = await ask(
      'Delete this key',
      html`<p><code>${show(decode(this.key))}</code></p><p>Its older values remain until the next compaction.</p>`,
      'Delete',
      true,
    );
    if (!sure) {
      return;
    }
    await this.run(async () => {
      const answer = await member('kv/txn', {
        compare: [{key: this.key, target: 'MOD', result: 'EQUAL', mod_revision: this.pair.mod_revision}],
        success: [{request_delete_range: {key: this.key}}],
      });
      tell(answer.succeeded ? 'Deleted' : 'Not deleted: somebody else has changed this key in the meantime');
      await this.load();
      this.changed();
    });
  }

  changed() {
    this.dispatchEvent(new Event('changed', {bubbles: true}));
  }

  /** Reads older values, one after the other, until the key was created or the history is compacted. */
  async readVersions() {
    await this.run(async () => {
      const versions = [this.pair];
      while (versions.length < VERSIONS_MAX) {
        const revision = BigInt(versions.at(-1).mod_revision) - 1n;
        let older;
        try {
          older = (await member('kv/range', {key: this.key, revision: revision.toString()})).kvs?.[0];
        } catch {
          break; // compacted
        }
        if (!older) {
          break;
        }
        versions.push(older);
      }
      this.versions = versions;
      this.opened = new Set([0]);
    });
  }

  compare(before, after) {
    const [name, now] = views(decode(after))[0];
    const old = views(decode(before)).find(([other]) => other === name)?.[1] ?? views(decode(before))[0][1];
    return html`<div class="differences value">
      ${differences(old, now).map(
        ([left, right]) => html`<pre class=${right === null ? 'removed' : nothing}>${left ?? ''}</pre>
          <pre class=${left === null ? 'added' : nothing}>${right ?? ''}</pre>`,
      )}
    </div>`;
  }

  conflict() {
    return html`<div class="notice" role="alert">
        <p>Somebody else has ${this.theirs ? 'changed' : 'deleted'} this key in the meantime. Nothing was written. Left is their value, right is yours.</p>
        <div class="row">
          <button @click=${this.load}>Take theirs</button>
          <button class="danger" @click=${this.overwrite}>Write mine</button>
        </div>
      </div>
      ${this.compare(this.theirs?.value, encode(this.written))}`;
  }

  editor() {
    return html`<textarea aria-label="Value" .value=${this.draft} @input=${event => (this.draft = event.target.value)}></textarea>
      <div class="row">
        <button class="main" id="save" ?disabled=${this.busy} @click=${this.write}>Save</button>
        <button @click=${this.load}>Cancel</button>
      </div>`;
  }

  content() {
    const all = views(this.bytes);
    const [name, shown] = all.find(([view]) => view === this.view) ?? all[0];
    const text = all.find(([view]) => view === 'Text')?.[1];
    // a text area would change single carriage returns
    const editable = text !== undefined && /^(?:[^\r]|\r\n)*$/.test(text) && (!text.includes('\r') || !/(?:^|[^\r])\n/.test(text));
    return html`<div class="row tabs" role="tablist" aria-label="Ways to read the value">
        ${all.map(
          ([view]) => html`<button role="tab" aria-selected=${String(view === name)} @click=${() => (this.view = view)}>${view}</button>`,
        )}
      </div>
      <pre class="value" tabindex="0">${shown}</pre>
      <div class="row">
        ${editable ? html`<button id="edit" @click=${() => this.edit(text)}>Edit</button>` : ''}
        <button @click=${this.readVersions}>Older values</button>
        <button @click=${() => save('value', [this.bytes])}>Save as file</button>
        <button class="danger" @click=${this.deleteKey}>Delete</button>
      </div>
      ${this.versions ? this.history() : ''}`;
  }

  history() {
    const [newest, ...older] = this.versions;
    if (!older.length) {
      return html`<p class="quiet">There is no older value.</p>`;
    }
    return html`<h2>Older values</h2>
      ${older.map((version, index) => {
        const next = index ? older[index - 1] : newest;
        return html`<details ?open=${this.opened.has(index)} @toggle=${event => event.target.open && (this.opened = new Set(this.opened).add(index))}>
          <summary>revision ${version.mod_revision} → ${next.mod_revision}</summary>
          ${this.opened.has(index) ? this.compare(version.value, next.value) : ''}
        </details>`;
      })}`;
  }

  render() {
    const {pair} = this;
    const key = show(decode(this.key));
    const facts = pair && [
      `revision ${number(pair.mod_revision)}`,
      `version ${number(pair.version)}`,
      `created at ${number(pair.create_revision)}`,
      size(this.bytes.length),
    ];
    return html`<h2 class="mono">${key}</h2>
      ${this.notice()}
      ${pair ? html`<p class="quiet">${facts.join(' · ')}${pair.lease ? html` · lease ${BigInt(pair.lease).toString(16)}${this.left >= 0 ? html`, ${this.left} s left` : ''}` : ''}</p>` : ''}
      ${this.theirs !== undefined
        ? this.conflict()
        : this.draft !== undefined
          ? this.editor()
          : pair
            ? this.content()
            : pair === null
              ? html`<p>This key does not exist.</p><button id="edit" @click=${() => this.edit('')}>Create it</button>`
              : html`<p class="quiet">Loading…</p>`}`;
  }
}

customElements.define('kvorum-pair', Pair);
