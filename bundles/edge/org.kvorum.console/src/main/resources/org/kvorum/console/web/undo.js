// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address, refine} from './address.js';
import {action, data, encodeForUrl, nameOf, read} from './api.js';
import {may} from './state.js';
import {Part, ask, badge, count, empty, fieldsOf, keyLink, notice, number, panel, table, tell} from './ui.js';

const ACTIONS = {
  restore: ['good', 'Will be restored'],
  revert: ['info', 'Will be reverted'],
  delete: ['bad', 'Will be deleted'],
  skip: ['', 'Will be skipped'],
};

const changed = ({restored, reverted, deleted}) => restored + reverted + deleted;

const planned = ({restored, reverted, deleted, skipped}) =>
  `${number(restored)} to restore, ${number(reverted)} to revert, ${number(deleted)} to delete` +
  (skipped ? `, ${number(skipped)} to skip` : '');

const summary = ({restored, reverted, deleted, skipped}) =>
  `${number(restored)} restored, ${number(reverted)} reverted, ${number(deleted)} deleted, ${number(skipped)} skipped`;

/** A number is a revision. The member parses a time or an age. */
const targetOf = text => /^[\d,]+$/.test(text)
  ? {revision: text.replaceAll(',', '')}
  : {time: text, zone: Intl.DateTimeFormat().resolvedOptions().timeZone};

/** Reverts the keys with a `prefix` `to` a point in time or a `revision`. It writes only what its preview has shown. */
class Undo extends Part {
  static properties = {preview: {state: true}, result: {state: true}};

  willUpdate(changed) {
    if (changed.has('query')) {
      this.forget();
    }
  }

  /** The fields are in the address, so that they outlast a visit to another page, and a login. */
  remember({currentTarget: {elements}}) {
    refine('backups', {prefix: elements.prefix.value, to: elements.target.value});
  }

  look(event) {
    const {prefix, target} = fieldsOf(event);
    const signal = this.forget();
    this.run(async () => {
      const request = {prefix: encodeForUrl(read(prefix)), ...targetOf(target.trim())};
      const preview = await action('undo', request, signal);
      const unknown = preview.changes?.length === 0 && !(await data('keys', {prefix: request.prefix}, signal)).keys;
      signal.throwIfAborted();
      this.preview = {...preview, request, prefix, unknown};
    });
  }

  showMore() {
    const {preview} = this;
    this.run(async () => {
      const {request, plan, changes} = preview;
      const more = await action('undo', {...request, plan, skip: changes.length}, this.again());
      this.preview &&= more.refused ? more : {...preview, changes: [...changes, ...more.changes]};
    });
  }

  /** Also ends the request for a preview. Returns the signal for the next one. */
  forget() {
    this.preview = this.result = undefined;
    return this.again();
  }

  carryOut() {
    const {preview} = this;
    const {request, plan, prefix, revision} = preview;
    const content = html`<p>Reverts the keys under <code>${prefix}</code> to their state at revision
      ${number(revision)}: <strong>${planned(preview)}</strong>. A key that has changed since the preview is
      skipped.</p>`;
    ask({title: 'Undo', content, action: 'Undo', danger: true}, async () => {
      const result = await action('undo', {...request, plan});
      this.forget();
      this.result = result;
      // A login or a change of permissions replaces the page.
      this.isConnected || tell(result.refused ?? `Undo: ${summary(result)}`, Boolean(result.refused));
    });
  }

  plan(preview) {
    const {refused, notes, changes, revision, source} = preview;
    if (refused) {
      return html`<div class="body">${notice('warn', refused)}</div>`;
    }
    const old = ({key}) => html`<a href=${address('keys', {key: nameOf(key), revision})}>Old value</a>`;
    const row = change => html`<tr>
      <td>${badge(...ACTIONS[change.action])}</td>
      <td class="wide">${keyLink(nameOf(change.key))}<div class="quiet small">${change.reason}</div></td>
      <td class="unbroken">${source === 'history' && change.action !== 'delete' ? old(change) : ''}</td>
    </tr>`;
    const rest = changed(preview) + preview.skipped - changes.length;
    const more = html`<button ?disabled=${this.busy} @click=${this.showMore}>Show more (${number(rest)} left)</button>`;
    const none = preview.unknown
      ? empty('circle-help', 'No such keys', `No key has this prefix, now or at revision ${number(revision)}.`)
      : empty('check', 'Nothing to undo', `These keys are as they were at revision ${number(revision)}.`);
    return html`${notes.length ? html`<div class="body">${notes.map(note => notice('info', note))}</div>` : ''}
      ${changes.length
        ? html`<div class="limited">${table('Preview', ['Change', 'Key', '_Old value'], changes.map(row))}</div>`
        : none}
      ${rest ? html`<div class="foot">${more}</div>` : ''}
      ${changed(preview)
        ? html`<div class="foot spread">
            <span id="plan">Back to revision ${number(revision)}, from the ${source}: ${planned(preview)}.</span>
            <button class="main danger" @click=${this.carryOut}>Undo ${count(changed(preview), 'key')}</button>
          </div>`
        : ''}`;
  }

  /** Names the keys that were not undone, and the way back. */
  outcome(result) {
    const {refused = '', restored, skipped, changes = [], notes = []} = result;
    const counts = restored === undefined ? '' : `Done: ${summary(result)}.`;
    const kept = ({key, reason}) => html`<p>${keyLink(nameOf(key))} was skipped: ${reason}.</p>`;
    const tone = refused ? 'bad' : skipped ? 'warn' : 'good';
    return html`${notice(tone, html`${refused} ${counts}${changes.filter(({action}) => action === 'skip').map(kept)}`)}
      ${notes.map(note => notice('info', note))}`;
  }

  render() {
    return panel('Undo a prefix', html`<div class="body">
        <form class="row fields" @submit=${this.look} @input=${this.remember}>
          <label class="grow">Key prefix
            <input name="prefix" class="mono" required .value=${this.query.prefix ?? ''} placeholder="/app/"></label>
          <label>Revert to (revision, time or age)
            <input name="target" required .value=${this.query.to ?? this.query.revision ?? ''}
              placeholder="10m"></label>
          <button ?disabled=${this.busy || !may.change}>${this.busy ? 'Comparing…' : 'Preview'}</button>
        </form>
        ${this.notice()}${this.result ? this.outcome(this.result) : ''}
      </div>
      ${this.preview ? this.plan(this.preview) : ''}`);
  }
}

customElements.define('kvorum-undo', Undo);
