// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {decode, encode, prefixEnd, read, show, stream} from './api.js';
import {Part, number, pause} from './ui.js';
import {preview} from './value.js';

const EVENTS_MAX = 500;
const SECONDS = 10;

/** A live list of the changes below a prefix. */
class Watch extends Part {
  static properties = {events: {state: true}, running: {state: true}, filter: {state: true}, total: {state: true}, rate: {state: true}};

  constructor() {
    super();
    this.events = [];
    this.filter = '';
    this.total = 0;
    this.rate = 0;
  }

  start() {
    let before = this.total;
    const timer = setInterval(() => {
      this.rate = (this.total - before) / SECONDS;
      before = this.total;
    }, SECONDS * 1000);
    this.signal.addEventListener('abort', () => {
      clearInterval(timer);
      this.pause();
    });
  }

  pause() {
    this.call?.abort();
    this.running = false;
  }

  async follow(event) {
    event.preventDefault();
    const form = new FormData(event.target);
    this.pause();
    this.call = new AbortController();
    const {signal} = this.call;
    const prefix = read(form.get('prefix'));
    const request = {
      key: encode(prefix.length ? prefix : new Uint8Array(1)),
      range_end: encode(prefixEnd(prefix)),
      start_revision: Number(form.get('revision')) || undefined,
    };
    this.running = true;
    while (!signal.aborted) {
      try {
        await this.receive(request, signal);
        this.lost = '';
      } catch (failure) {
        this.lost = signal.aborted ? '' : failure.message;
        if (failure.status !== 0 && !(failure instanceof TypeError)) {
          break;
        }
        // the connection is lost: continue after the last change
        await pause(1000);
      }
    }
    if (!signal.aborted) {
      this.running = false;
    }
  }

  async receive(request, signal) {
    for await (const answer of stream('watch', {create_request: request}, signal)) {
      if (answer.canceled) {
        throw new Error(answer.cancel_reason || `The history before revision ${answer.compact_revision} is compacted.`);
      }
      this.lost = '';
      const events = answer.events ?? [];
      request.start_revision = Number(events.at(-1)?.kv.mod_revision ?? answer.header.revision) + 1;
      this.total += events.length;
      const lines = events.map(({type, kv}) => ({
        revision: kv.mod_revision,
        change: type === 'DELETE' ? 'deleted' : kv.version === '1' ? 'created' : 'changed',
        key: show(decode(kv.key)),
        value: preview(decode(kv.value)),
      }));
      this.events = [...lines.toReversed(), ...this.events].slice(0, EVENTS_MAX);
    }
  }

  line({revision, change, key, value}) {
    return html`<tr>
      <td class="number">${number(revision)}</td>
      <td class=${change === 'deleted' ? 'bad' : 'good'}>${change}</td>
      <td class="mono">${key}</td>
      <td><pre>${value}</pre></td>
    </tr>`;
  }

  render() {
    const shown = this.filter ? this.events.filter(({key}) => key.includes(this.filter)) : this.events;
    return html`<h1>Watch</h1>
      ${this.notice()}
      <form class="panel row" @submit=${this.follow}>
        <label>Keys that begin with <input name="prefix" placeholder="all keys"></label>
        <label>From revision <input name="revision" type="number" min="1" placeholder="now"></label>
        <button class="main" id="start">${this.running ? 'Start again' : 'Start'}</button>
        <button type="button" ?disabled=${!this.running} @click=${this.pause}>Pause</button>
        <button type="button" @click=${() => (this.events = [])}>Clear</button>
        <label>Show only keys with <input @input=${event => (this.filter = event.target.value)}></label>
        <span class="quiet" role="status">${number(this.total)} changes, ${this.rate.toFixed(1)}/s</span>
      </form>
      <div class="panel scroll">
        <table>
          <thead><tr><th class="number">Revision</th><th>Change</th><th>Key</th><th>Value</th></tr></thead>
          <tbody>${shown.map(event => this.line(event))}</tbody>
        </table>
        ${shown.length ? '' : html`<p class="quiet">${this.running ? 'Waiting for changes…' : 'Press Start.'}</p>`}
      </div>`;
  }
}

customElements.define('kvorum-watch', Watch);
