// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address} from './address.js';
import {data, decode, encode, leaseId, member, nameOf} from './api.js';
import {revocation} from './leases.js';
import {may} from './state.js';
import {Part, ask, count, empty, heading, keyLink, leaseLink, notice, number, revisionLink, table, tell} from './ui.js';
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
    for (const {keys: [holder]} of list.locks) {
      holder.line = holder.value && (await preview(decode(holder.value), decode(holder.key)));
    }
    this.list = list;
  }

  release(name, holder) {
    const key = encode(decode(holder.key));
    const gone = () => new Error('This client no longer holds the lock, so nothing was done.');
    const check = async signal => {
      const {kvs} = await member('kv/range', {key, keys_only: true}, signal);
      if (Number(kvs?.[0].create_revision) !== holder.revision) {
        throw gone();
      }
    };
    const text = 'The next client gets the lock, although the holder may continue as if it still held it.';
    ask({title: `Release ${name}`, action: 'Release', ...revocation(holder.lease, text, check)}, async (_, {facts}) => {
      // A revocation can have no condition, so this decides whether the client is still the holder.
      const compare = [{key, target: 'CREATE', result: 'EQUAL', create_revision: holder.revision}];
      if (!(await member('kv/txn', {compare, success: [{request_delete_range: {key}}]})).succeeded) {
        throw gone();
      }
      await member('lease/revoke', {ID: leaseId(holder.lease)}).then(
        () => tell(`Released ${name}, and deleted ${count(facts.count - 1, 'other key')} of its lease`),
        failure => tell(`Released ${name}, but failed to revoke lease ${holder.lease}. ${failure.message}`, true),
      );
    });
  }

  row(lock) {
    const [holders, waiting] = [lock.keys.slice(0, lock.holders), lock.keys.slice(lock.holders)];
    const [holder] = holders;
    const name = nameOf(lock.name);
    const left = holder && lock.remaining >= 0 ? `${number(lock.remaining)} of ${number(lock.ttl)} s` : '–';
    const leases = clients => clients.map(one => html`<div class="unbroken">${leaseLink(one.lease)}</div>`);
    const release = html`<button class="danger" @click=${() => this.release(name, holder)}>Release</button>`;
    return html`<tr>
      <td class="flowing"><a class="mono" href=${address('keys', {prefix: `${name}/`})}>${name}</a></td>
      <td class="flowing">${holder
        ? html`${leases(holders)}<div class="quiet small">${holder.line}</div>`
        : html`<span class="quiet">None. Waits for</span> ${keyLink(nameOf(lock.waitsFor))}`}</td>
      <td class="number">${revisionLink(lock.keys[0].revision)}</td>
      <td class="number">${left}</td>
      <td class="unbroken">${waiting.length
        ? html`<details><summary>${waiting.length} waiting</summary>${leases(waiting)}</details>`
        : html`<span class="quiet">Empty</span>`}</td>
      <td class="number">${holder && may.act ? release : ''}</td>
    </tr>`;
  }

  content({locks, partly, more}) {
    const columns = ['Name', 'Holder', '#Requested at revision', '#Lease expires in', 'Queue', '_Actions'];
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
