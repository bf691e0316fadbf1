// SPDX-License-Identifier: Apache-2.0
import {LitElement, html, render} from 'lit';

/** A part of the page, without a shadow root: all parts share one style sheet. */
export class Part extends LitElement {
  static properties = {
    /** Why the last action failed. */
    failure: {state: true},
    /** Why the page does not get new data. */
    lost: {state: true},
    busy: {state: true},
  };

  #end = new AbortController();

  createRenderRoot() {
    return this;
  }

  /** Aborted when the part leaves the page. */
  get signal() {
    return this.#end.signal;
  }

  connectedCallback() {
    super.connectedCallback();
    this.#end = new AbortController();
    this.start?.();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.#end.abort();
  }

  /** Runs a task, and shows its failure. Returns whether it succeeded. */
  async run(task) {
    this.busy = true;
    try {
      await task();
      this.failure = '';
      return true;
    } catch (failure) {
      if (!this.signal.aborted) {
        this.failure = failure.message;
      }
      return false;
    } finally {
      this.busy = false;
    }
  }

  /**
   * Repeats a task until the part leaves the page; after a failure with a pause. While nobody sees the page, its
   * request ends: browsers allow only six to one server, for all tabs together.
   */
  async repeat(task) {
    const {signal} = this;
    while (!signal.aborted) {
      const hidden = new AbortController();
      const hide = () => document.hidden && hidden.abort();
      document.addEventListener('visibilitychange', hide);
      try {
        await visible();
        await task(AbortSignal.any([signal, hidden.signal]));
        this.lost = '';
      } catch (failure) {
        if (!signal.aborted && !hidden.signal.aborted) {
          this.lost = failure.message;
          await pause(1000);
        }
      } finally {
        document.removeEventListener('visibilitychange', hide);
      }
    }
  }

  notice() {
    return [this.failure, this.lost].filter(Boolean).map(text => html`<p class="notice" role="alert">${text}</p>`);
  }
}

/** Waits until the tab is visible. */
const visible = () =>
  new Promise(resolve => {
    const look = () => {
      if (!document.hidden) {
        document.removeEventListener('visibilitychange', look);
        resolve();
      }
    };
    document.addEventListener('visibilitychange', look);
    look();
  });

export const pause = millis => new Promise(resolve => setTimeout(resolve, millis));

/**
 * Asks before something happens. The content explains what that is; fields in it are returned by their names. Returns
 * null after a cancellation.
 */
export function ask(title, content, action, danger = false) {
  return new Promise(resolve => {
    const dialog = document.createElement('dialog');
    dialog.setAttribute('aria-label', title);
    render(
      html`<form method="dialog">
        <h2>${title}</h2>
        ${content}
        <div class="row">
          <button class=${danger ? 'danger' : 'main'} value="go">${action}</button>
          <button value="" formnovalidate>Cancel</button>
        </div>
      </form>`,
      dialog,
    );
    dialog.addEventListener('close', () => {
      dialog.remove();
      resolve(dialog.returnValue ? Object.fromEntries(new FormData(dialog.querySelector('form'))) : null);
    });
    document.body.append(dialog);
    dialog.showModal();
  });
}

/** Shows a short message. Screen readers read it. */
export function tell(text) {
  let list = document.querySelector('.toasts');
  if (!list) {
    list = document.createElement('div');
    list.className = 'toasts';
    list.setAttribute('role', 'status');
    document.body.append(list);
  }
  const line = document.createElement('p');
  line.textContent = text;
  list.append(line);
  setTimeout(() => line.remove(), 6000);
}

/** Saves a text or bytes as a file. */
export function save(name, parts) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts));
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}

const count = new Intl.NumberFormat('en');
export const number = value => count.format(value);

export function size(bytes) {
  let value = Number(bytes);
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  while (value >= 1024 && units.length > 1) {
    value /= 1024;
    units.shift();
  }
  return `${value < 10 && value % 1 ? value.toFixed(1) : Math.round(value)} ${units[0]}`;
}

export const time = millis => new Date(millis).toLocaleString();
