// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {data, decimal, decode, member, show} from './api.js';
import {Part, ask, pause, tell} from './ui.js';

const INTERVAL = 3000;

/** Locks and elections: who holds them, and who waits. */
class Locks extends Part {
  static properties = {locks: {state: true}};

  start() {
    // There is no watch for leases, so this asks again while the page is visible.
    this.repeat(async signal => {
      this.locks = await data('locks', {}, signal);
      await pause(INTERVAL);
    });
  }

  async release(lock) {
    const name = show(decode(lock.name));
    const [holder] = lock.keys;
    const sure = await ask(
      `Take ${name} away`,
      html`<p>Revokes lease ${holder.lease} with all its keys. The next client gets the lock, although the holder may still work under it.</p>`,
      'Take it away',
      true,
    );
    if (sure && (await this.run(() => member('lease/revoke', {ID: decimal(holder.lease)})))) {
      tell(`${name} is free for the next client`);
    }
  }

  row(lock) {
    const [holder, ...waiting] = lock.keys;
    const value = holder.value ? show(decode(holder.value)) : '';
    return html`<tr>
      <td class="mono">${show(decode(lock.name))}</td>
      <td>lease <code>${holder.lease}</code>${value ? html`<br><span class="quiet">${value}</span>` : ''}</td>
      <td>revision ${holder.revision}</td>
      <td class="number">${lock.remaining >= 0 ? `${lock.remaining} of ${lock.ttl} s` : '–'}</td>
      <td>${waiting.length ? html`<details><summary>${waiting.length}</summary>${waiting.map(other => html`<code>${other.lease}</code><br>`)}</details>` : '0'}</td>
      <td><button class="danger" @click=${() => this.release(lock)}>Take away</button></td>
    </tr>`;
  }

  render() {
    return html`<h1>Locks and elections</h1>
      ${this.notice()}
      <div class="panel scroll">
        <table>
          <thead><tr><th>Name</th><th>Holder</th><th>Since</th><th class="number">Lease ends in</th><th>Waiting</th><th></th></tr></thead>
          <tbody>${(this.locks ?? []).map(lock => this.row(lock))}</tbody>
        </table>
        ${this.locks?.length ? '' : html`<p class="quiet">${this.locks ? 'Nobody holds a lock.' : 'Loading…'}</p>`}
      </div>`;
  }
}

customElements.define('kvorum-locks', Locks);
