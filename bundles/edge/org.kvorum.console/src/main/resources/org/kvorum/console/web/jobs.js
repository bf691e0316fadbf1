// SPDX-License-Identifier: Apache-2.0
// Work that takes long, and continues on other pages.
import {html} from 'lit';
import {publish, state} from './state.js';
import {bar, notice, tell} from './ui.js';

/**
 * @typedef {object} Job
 * @property {string} title
 * @property {string} [id] For the page that has started it.
 * @property {string} [progress]
 * @property {number} [fraction]
 * @property {() => void} [cancel]
 */

/** @typedef {(progress: string, fraction?: number) => void} Report */

/**
 * Runs a job, and tells its result. One that can be canceled also ends with the login.
 * @param {{title: string, id?: string, cancelable?: boolean}} description
 * @param {(signal: AbortSignal, report: Report) => Promise<string>} task Returns the message for its success.
 */
export async function startJob({title, id, cancelable = true}, task) {
  const {jobs, login} = state;
  const canceled = new AbortController();
  /** @type {Job} */
  const job = {title, id, cancel: cancelable ? () => canceled.abort() : undefined};
  const redraw = () => publish('jobs', state.jobs);
  /** @type {(text: string, failed?: boolean) => void} */
  const tellOwner = (text, failed) => jobs === state.jobs && tell(text, failed);
  jobs.add(job);
  redraw();
  try {
    tellOwner(await task(AbortSignal.any([canceled.signal, login.signal]), (progress, fraction) => {
      Object.assign(job, {progress, fraction});
      redraw();
    }));
  } catch (failure) {
    if (!canceled.signal.aborted) {
      const {message} = /** @type {Error} */ (failure);
      const reason = cancelable && login.signal.aborted ? 'The login has ended.' : message;
      tellOwner(`${title} did not finish. ${reason}`, true);
    }
  } finally {
    jobs.delete(job);
    redraw();
  }
}

/** @param {string} id */
export const isRunning = id => [...state.jobs].some(job => job.id === id);

/** @param {Job} job */
export const jobNotice = ({title, progress = '', fraction, cancel}) =>
  notice(
    'info',
    html`${title} is running. ${progress}${fraction === undefined ? '' : bar(title, fraction)}`,
    cancel ? html`<button @click=${cancel}>Cancel</button>` : '',
  );
