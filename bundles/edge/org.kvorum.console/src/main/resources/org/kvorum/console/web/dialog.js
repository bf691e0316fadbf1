// SPDX-License-Identifier: Apache-2.0
// The one way to confirm an action.
import {html, render} from 'lit';
import {state} from './state.js';
import {fieldsOf, loading, notice, tell} from './ui.js';

/** The action was not carried out, because its object is no longer as the dialog has shown it. */
export class Changed extends Error {}

/** @typedef {Record<string, string>} Fields */

/**
 * @template Facts
 * @typedef {object} Question
 * @property {string} title
 * @property {unknown} content Explains what will change. A function gets the facts and the current fields.
 * @property {string | ((facts: Facts, fields: Fields) => string)} action The text of the button.
 * @property {boolean} [danger]
 * @property {(signal: AbortSignal) => Promise<Facts>} [look] Reads the facts on which the action depends, and throws if
 *   it is no longer possible. They are read again before the task, which runs only if they are the same.
 * @property {string} [anyway] The text of a button that skips this check. It is offered after the check has failed.
 */

/**
 * @template Facts
 * @typedef {(fields: Fields, run: {facts: Facts, anyway: boolean, report: (text: string) => void}) => unknown} Task
 */

/**
 * Asks before something happens. If the task fails, the dialog stays and says why. It closes when the login ends.
 * @template Facts
 * @param {Question<Facts>} question
 * @param {Task<Facts>} task Gets the fields of the content by their names.
 * @returns {Promise<boolean>} Whether the task has succeeded.
 */
export async function ask({title, content, action, danger = false, look, anyway}, task = () => {}) {
  const dialog = document.createElement('dialog');
  const closed = new AbortController();
  const {signal} = closed;
  const {owner} = state;
  /** @type {Facts} */
  let facts;
  let known = !look;
  let changed = false;
  let problem = '';
  /** The progress of the task; empty while it does not run. */
  let working = '';

  const draw = () => {
    const fields = /** @type {Fields} */ (Object.fromEntries(new FormData(dialog.querySelector('form') ?? undefined)));
    /** @param {unknown} part */
    const shown = part => (typeof part === 'function' ? part(facts, fields) : part);
    const busy = Boolean(working) || (!known && !problem);
    render(
      html`<form @submit=${submit} @input=${draw} @change=${draw}>
        <h2>${title}</h2>
        ${known ? shown(content) : problem ? '' : loading()}
        ${problem ? notice('bad', problem) : ''}
        <div class="row end">
          <button type="button" ?disabled=${Boolean(working)} @click=${() => dialog.close()}>Cancel</button>
          <button class="main ${danger ? 'danger' : ''}" ?disabled=${busy}>
            ${working || (known ? shown(action) : problem ? 'Try again' : 'Checking…')}</button>
          ${changed && anyway ? html`<button class="danger" name="anyway" ?disabled=${busy}>${anyway}</button>` : ''}
        </div>
      </form>`,
      dialog,
    );
  };

  const focus = () => {
    const field = dialog.querySelector('input[autofocus]');
    if (field instanceof HTMLInputElement) {
      field.focus();
      field.setSelectionRange(field.value.length, field.value.length);
    }
  };

  /** @param {() => Promise<void>} step */
  const attempt = async step => {
    problem = '';
    draw();
    try {
      await step();
    } catch (failure) {
      changed ||= failure instanceof Changed;
      problem = /** @type {Error} */ (failure).message;
    }
    working = '';
    draw();
  };

  const read = async () => {
    if (look) {
      facts = await look(signal);
      known = true;
    }
  };

  /** @type {(fields: Fields, unchecked: boolean) => Promise<void>} */
  const carryOut = async (fields, unchecked) => {
    const shown = JSON.stringify(facts);
    await read();
    signal.throwIfAborted();
    if (!unchecked && shown !== JSON.stringify(facts)) {
      throw new Changed('Something has changed in the meantime, so nothing was done. Check the details again.');
    }
    /** @param {string} text */
    const report = text => {
      working = text;
      draw();
    };
    try {
      await task(fields, {facts, anyway: unchecked, report});
    } catch (cause) {
      const failure = /** @type {Error & {status?: number}} */ (cause);
      failure.message += failure.status === 0 ? ' If it received the request, that may have taken effect.' : '';
      if (!dialog.open && owner === state.owner) {
        tell(`${title}: ${failure.message}`, true);
      }
      throw failure;
    }
    dialog.close('done');
  };

  /** @param {SubmitEvent} event */
  const submit = event => {
    const fields = /** @type {Fields} */ (fieldsOf(event));
    const unchecked = event.submitter?.getAttribute('name') === 'anyway';
    working = known ? 'Working…' : '';
    attempt(known ? () => carryOut(fields, unchecked) : read);
  };

  dialog.addEventListener('cancel', event => working && event.preventDefault());
  window.addEventListener('hashchange', () => working || dialog.close(), {signal});
  state.login.signal.addEventListener('abort', () => dialog.close(), {signal});
  dialog.setAttribute('aria-label', title);
  document.body.append(dialog);
  attempt(read).then(focus);
  dialog.showModal();
  await new Promise(resolve => dialog.addEventListener('close', resolve));
  closed.abort();
  dialog.remove();
  return dialog.returnValue === 'done';
}
