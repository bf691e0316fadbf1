// SPDX-License-Identifier: Apache-2.0
// The base of all parts of a page, and the pieces that they share.
import {LitElement, html, nothing} from 'lit';
import {address} from './address.js';
import {number} from './format.js';
import {changes, publish, state} from './state.js';

export * from './dialog.js';
export * from './format.js';

const RETRY_MILLIS = 1000;
const MESSAGE_MILLIS = 6000;

/** A part of the page, without a shadow root: all parts share one style sheet. */
export class Part extends LitElement {
  static properties = {
    /** The parameters in the address of a page. */
    query: {attribute: false},
    /** Why the last action has failed. */
    failure: {state: true},
    /** Why the part gets no new data. */
    lost: {state: true},
    busy: {state: true},
  };

  /** The names of the shared facts that the part shows. */
  static follows = [];

  #end = new AbortController();
  #current;
  /** Why each repeated task has failed, as long as it does. */
  #problems = new Map();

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
    for (const name of this.constructor.follows) {
      changes.addEventListener(name, () => this.requestUpdate(), {signal: this.signal});
    }
    this.start?.();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.#end.abort();
  }

  /** Aborts the signal that the last call has returned, and returns a new one: for work that replaces earlier work. */
  again() {
    this.#current?.abort();
    this.#current = new AbortController();
    this.failure = '';
    return AbortSignal.any([this.signal, this.#current.signal]);
  }

  /** Runs a task, and shows its failure. Returns whether it has succeeded. */
  async run(task) {
    this.busy = true;
    try {
      await task();
      this.failure = '';
      return true;
    } catch (failure) {
      if (failure.name !== 'AbortError') {
        this.failure = failure.message;
      }
      return false;
    } finally {
      this.busy = false;
    }
  }

  /**
   * Repeats a task with a pause in milliseconds, also after a failure, until the signal is aborted. All that a page
   * shows of the cluster is read in this way. While nobody sees the page, its request ends: browsers allow only six to
   * one server, for all tabs together. A task that lasts long calls its second argument as soon as it works.
   */
  async repeat(task, millis = 0, signal = this.signal) {
    const loop = Symbol();
    const note = problem => {
      problem ? this.#problems.set(loop, problem) : this.#problems.delete(loop);
      this.lost = [...this.#problems.values()].at(0) ?? '';
    };
    signal.addEventListener('abort', () => note());
    while (!signal.aborted) {
      const hidden = new AbortController();
      const hide = () => document.hidden && hidden.abort();
      document.addEventListener('visibilitychange', hide);
      try {
        await visible();
        signal.throwIfAborted();
        await task(AbortSignal.any([signal, hidden.signal]), () => note());
        note();
        await pause(millis);
      } catch (failure) {
        if (!signal.aborted && !hidden.signal.aborted) {
          note(failure.message);
          await pause(RETRY_MILLIS);
        }
      } finally {
        document.removeEventListener('visibilitychange', hide);
      }
    }
  }

  /** Shows what has failed. */
  notice() {
    const lost = this.lost && this.lost !== this.failure && `${this.lost} What is shown may be out of date.`;
    return [this.failure, lost].filter(Boolean).map(text => notice('bad', text));
  }

  /** Shows a value when it is there. Until then, it shows that it is loading, or why it has failed. */
  when(value, view) {
    if (value !== undefined) {
      return html`${this.notice()}${view(value)}`;
    }
    const problem = this.failure || this.lost;
    return problem ? failed(problem) : loading();
  }
}

/** Waits until the tab is visible. */
async function visible() {
  while (document.hidden) {
    await new Promise(resolve => document.addEventListener('visibilitychange', resolve, {once: true}));
  }
}

export const pause = millis => new Promise(resolve => setTimeout(resolve, millis));

// ------------------------------------------------------------ pieces

const TONES = {good: 'circle-check', warn: 'triangle-alert', bad: 'circle-alert', info: 'info'};

export const icon = name => html`<span class="icon" .style=${`mask-image: url(/console/icons/${name}.svg)`}></span>`;

/** A button with an icon and a text. */
export const button = (picture, text, click, style = '') =>
  html`<button class=${style} @click=${click}>${icon(picture)}${text}</button>`;

/** A button that shows only an icon. */
export const iconButton = (picture, label, click) =>
  html`<button class="plain" aria-label=${label} title=${label} @click=${click}>${icon(picture)}</button>`;

/** A message. The tone is good, warn, bad or info. */
export const notice = (tone, text, actions = nothing) =>
  html`<div class="notice ${tone}" role=${tone === 'bad' ? 'alert' : 'status'}>
    ${icon(TONES[tone])}<div>${text}</div>${actions}
  </div>`;

export const badge = (tone, text) => html`<span class="badge ${tone}">${text}</span>`;

export const loading = () =>
  html`<div class="loading" role="status" aria-label="Loading"><span></span><span></span><span></span></div>`;

export const empty = (picture, title, text = '') =>
  html`<div class="empty">${icon(picture)}<strong>${title}</strong><p>${text}</p></div>`;

export const failed = text => html`<div role="alert">${empty('circle-alert', 'Failed to load', text)}</div>`;

/** The head of a page. */
export const heading = (title, text, actions = nothing) =>
  html`<div class="heading"><div><h1>${title}</h1><p>${text}</p></div><div class="row">${actions}</div></div>`;

export const panel = (title, content, actions = nothing) =>
  html`<section class="panel">
    <div class="head"><h2>${title}</h2><div class="row">${actions}</div></div>
    ${content}
  </section>`;

/** A table. A column whose name begins with # has numbers; one that begins with _ shows no name. */
export function table(label, columns, rows) {
  const head = name =>
    html`<th scope="col" class=${name[0] === '#' ? 'number' : nothing}>
      <span class=${name[0] === '_' ? 'unseen' : nothing}>${name.replace(/^[#_]/, '')}</span>
    </th>`;
  // A phone shows each row as a block, with the name of the column above each cell.
  const names = columns.map((name, at) => `--name-${at + 1}: "${name.replace(/^#|^_.*/, '')}"`).join(';');
  return html`<div class="scroll" role="group" aria-label=${label} tabindex="0" .style=${names}>
    <table><thead><tr>${columns.map(head)}</tr></thead><tbody>${rows}</tbody></table>
  </div>`;
}

/** Pairs of a name and a value, one below the other, or "across". Leaves out those that are not pairs. */
export const facts = (pairs, direction = '') =>
  html`<dl class="facts ${direction}">
    ${pairs.filter(Boolean).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}
  </dl>`;

/** A number that answers a question, within a list of the class "tiles". */
export const tile = (picture, name, value, text, tone = '') =>
  html`<div class="tile" data-tile=${name}>
    <dt>${icon(picture)}${name}</dt><dd class="large ${tone}">${value}</dd><dd>${text}</dd>
  </div>`;

export const bar = (label, fraction, tone = '') =>
  html`<div class="bar ${tone}" role="progressbar" aria-label=${label} aria-valuenow=${Math.round(100 * fraction)}>
    <span .style=${`width: ${100 * Math.min(1, fraction)}%`}></span>
  </div>`;

/** Links to variants of a page: triples of a name, an address, and whether it is shown. */
export const choices = (label, links) =>
  html`<nav class="choices" aria-label=${label}>
    ${links.map(([name, href, shown]) => html`<a href=${href} aria-current=${shown ? 'true' : nothing}>${name}</a>`)}
  </nav>`;

export const searchField = (label, value, changed) =>
  html`<label class="search">${icon('search')}
    <input type="search" name="search" aria-label=${label} placeholder=${label} .value=${value ?? ''}
      @input=${event => changed?.(event.target.value)}>
  </label>`;

export const keyLink = (name, revision) =>
  html`<a class="mono" href=${address('keys', {key: name, revision})}>${name}</a>`;

export const leaseLink = id => html`<a class="mono" href=${address('leases', {id})}>${id}</a>`;

export const revisionLink = revision => html`<a href=${address('watch', {revision})}>${number(revision)}</a>`;

/** Returns the fields of a submitted form by their names. */
export function fieldsOf(event) {
  event.preventDefault();
  return Object.fromEntries(new FormData(event.target));
}

// ------------------------------------------------------------ results

/** Shows a short message. Screen readers read it. One about a failure stays until it is dismissed. */
export function tell(text, failed = false) {
  const message = {text, failed, dismiss: () => publish('messages', state.messages.filter(one => one !== message))};
  publish('messages', [...state.messages, message]);
  if (!failed) {
    setTimeout(message.dismiss, MESSAGE_MILLIS);
  }
}

/** Saves texts or bytes as a file. */
export function save(name, parts) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts));
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}
