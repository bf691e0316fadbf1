// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {action, encodeForUrl, nameOf, read} from './api.js';
import {Part, ask, badge, count, empty, fieldsOf, keyLink, notice, number, panel, table, time} from './ui.js';

const ACTIONS = {
  restore: ['good', 'Comes back'],
  revert: ['info', 'Gets its old value'],
  delete: ['bad', 'Is deleted'],
  skip: ['', 'Stays'],
};

const changed = ({restored, reverted, deleted}) => restored + reverted + deleted;

const summary = ({restored, reverted, deleted, skipped}) =>
  `${number(restored)} restored, ${number(reverted)} reverted, ${number(deleted)} deleted, ${number(skipped)} skipped`;

/** Brings the keys with a prefix back to a moment. It writes only what its preview has shown. */
class Undo extends Part {
  static properties = {preview: {state: true}, result: {state: true}};

  look(event) {
    const {prefix, moment} = fieldsOf(event);
    this.forget();
    this.run(async () => {
      const revision = /^[\d,]+$/.test(moment.trim()) ? moment.trim().replaceAll(',', '') : undefined;
      const millis = /^\d{4}-\d\d-\d\d[ T]\d/.test(moment.trim()) ? Date.parse(moment.trim().replace(' ', 'T')) : NaN;
      if (!revision && Number.isNaN(millis)) {
        throw new Error(`Give a revision, or a time such as ${time(Date.now())}.`);
      }
      const request = {prefix: encodeForUrl(read(prefix)), revision, time: revision ? undefined : millis};
      this.preview = {...(await action('undo', request)), request, prefix};
    });
  }

  forget() {
    this.preview = this.result = undefined;
  }

  carryOut() {
    const {request, plan, prefix, revision} = this.preview;
    const content = html`<p>Changes ${count(changed(this.preview), 'key')} below <code>${prefix}</code> to their state
      at revision ${number(revision)}. A key that is written after the preview stays as it is.</p>`;
    ask({title: 'Undo', content, action: 'Undo', danger: true}, async () => {
      const result = await action('undo', {...request, plan});
      this.forget();
      this.result = result;
    });
  }

  plan(preview) {
    const {refused, notes, changes, revision, source} = preview;
    if (refused) {
      return html`<div class="body">${notice('warn', refused)}</div>`;
    }
    const row = change => html`<tr>
      <td>${badge(...ACTIONS[change.action])}</td>
      <td class="wide">${keyLink(nameOf(change.key))}<div class="quiet small">${change.reason}</div></td>
    </tr>`;
    const cut = changes.length < changed(preview) + preview.skipped ? ` These are the first ${changes.length}.` : '';
    return html`${notes.length ? html`<div class="body">${notes.map(note => notice('info', note))}</div>` : ''}
      ${changes.length
        ? html`<div class="limited">${table('Preview', ['Change', 'Key'], changes.map(row))}</div>`
        : empty('check', 'Nothing to undo', `These keys are as they were at revision ${number(revision)}.`)}
      ${changed(preview)
        ? html`<div class="foot spread">
            <span id="plan">Back to revision ${number(revision)}, from the ${source}: ${summary(preview)}.${cut}</span>
            <button class="main danger" @click=${this.carryOut}>Undo ${count(changed(preview), 'key')}</button>
          </div>`
        : ''}`;
  }

  render() {
    const {result} = this;
    const counts = result?.restored === undefined ? '' : `Done: ${summary(result)}.`;
    const done = result && notice(result.refused ? 'bad' : 'good', `${result.refused ?? ''} ${counts}`);
    return panel('Undo a prefix', html`<div class="body">
        <form class="row fields" @submit=${this.look} @input=${this.forget}>
          <label class="grow">Keys that begin with
            <input name="prefix" class="mono" required value=${this.query.prefix ?? ''} placeholder="/app/"></label>
          <label>Back to a time or a revision
            <input name="moment" required value=${this.query.revision ?? ''} placeholder=${time(Date.now())}></label>
          <button ?disabled=${this.busy}>${this.busy ? 'Comparing…' : 'Preview'}</button>
        </form>
        ${this.notice()}${done}
      </div>
      ${this.preview ? this.plan(this.preview) : ''}`);
  }
}

customElements.define('kvorum-undo', Undo);
