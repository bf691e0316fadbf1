// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address} from './address.js';
import {data, decode, leaseId, member, nameOf, read} from './api.js';
import {may} from './state.js';
import {Part, ask, empty, heading, leaseLink, notice, number, revisionLink, table, tell} from './ui.js';
import {preview} from './value.js';

const RENEWAL = 2000;

/** Locks and elections: who holds them, and who waits. */
export default class Locks extends Part {
  static properties = {list: {state: true}};

  start() {
    // There is no watch for leases, so this asks again while the page is visible.
    this.repeat(signal => this.renew(signal), RENEWAL);
  }

  async renew(signal) {
    const list = await data('locks', {}, signal);
    for (const {name, keys: [holder]} of list.locks) {
      holder.line = holder.value && (await preview(decode(holder.value), read(`${nameOf(name)}/${holder.lease}`)));
    }
    this.list = list;
  }

  release(name, lease) {
    const content = html`<p>Revokes the lease <code>${lease}</code> with all its keys. The next client gets the lock,
      although the holder may continue as if it still held it.</p>`;
    ask({title: `Release ${name}`, content, action: 'Release', danger: true}, async () => {
      await member('lease/revoke', {ID: leaseId(lease)});
      tell(`Released ${name}`);
    });
  }

  row(lock) {
    const [holder, ...waiting] = lock.keys;
    const name = nameOf(lock.name);
    const release = () => this.release(name, holder.lease);
    return html`<tr>
      <td><a class="mono" href=${address('keys', {prefix: `${name}/`})}>${name}</a></td>
      <td class="unbroken">${leaseLink(holder.lease)}<div class="quiet small">${holder.line}</div></td>
      <td class="number">${revisionLink(holder.revision)}</td>
      <td class="number">${lock.remaining >= 0 ? `${number(lock.remaining)} of ${number(lock.ttl)} s` : '–'}</td>
      <td class="unbroken">${waiting.length
        ? html`<details>
            <summary>${waiting.length} waiting</summary>${waiting.map(one => html`<div>${leaseLink(one.lease)}</div>`)}
          </details>`
        : html`<span class="quiet">Empty</span>`}</td>
      <td class="number">${may.administer ? html`<button class="danger" @click=${release}>Release</button>` : ''}</td>
    </tr>`;
  }

  content({locks, partly, more}) {
    const columns = ['Name', 'Holder lease', '#Requested at revision', '#Lease expires in', 'Queue', '_Actions'];
    const none = partly
      ? empty('lock', 'No locks that you can read', 'There may be locks on keys that you have no permission to read.')
      : empty('lock', more ? 'No lock was found' : 'No locks are held', 'Elections appear here too.');
    return html`${partly && locks.length ? notice('info', 'Only locks whose keys you can read are shown.') : ''}
      ${more ? notice('warn', 'This list is not complete, because there are too many locks or leases.') : ''}
      <div class="panel">${locks.length ? table('Locks', columns, locks.map(lock => this.row(lock))) : none}</div>`;
  }

  render() {
    return html`${heading('Locks', 'Lock holders, election leaders and waiting clients.')}
      ${this.when(this.list, list => this.content(list))}`;
  }
}
