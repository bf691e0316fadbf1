// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address, go} from './address.js';
import {data, decode, leaseId, member, nameOf} from './api.js';
import {may} from './state.js';
import {Part, ask, bar, count, empty, facts, fieldsOf, heading, keyLink, leaseLink, notice, number} from './ui.js';
import {panel, searchField, table, tell} from './ui.js';

const RENEWAL = 2000;

const seconds = value => `${number(value)} s`;

const remaining = ({id, ttl, remaining}) =>
  remaining >= 0 ? html`${seconds(remaining)}${bar(`Remaining TTL of lease ${id}`, remaining / ttl)}` : '–';

/** Returns the parts of a question before a lease is revoked. `check` throws if there is no longer a reason for it. */
export const revocation = (id, text, check = () => {}) => ({
  danger: true,
  anyway: 'Revoke with whatever keys it has now',
  look: async signal => {
    await check(signal);
    const {exists, keys, count} = await data('lease', {id, linearizable: true}, signal);
    if (!exists) {
      throw new Error('This lease has expired or was revoked.');
    }
    return {keys, count};
  },
  content: ({keys, count: total}) => html`<p>Revokes the lease <code>${id}</code>, and deletes its
      ${count(total, 'key')} at once. ${text} ${keys.length < total ? `These are the first ${keys.length}.` : ''}</p>
    <div class="limited">${table('Keys', ['Key'], keys.map(key => html`<tr><td class="mono">${nameOf(key)}</td></tr>`))}
    </div>`,
});

/** All leases in pages, or the one with the `id` in the address. */
export default class Leases extends Part {
  static properties = {answer: {state: true}};

  willUpdate(changed) {
    if (changed.has('query')) {
      const {id, after} = this.query;
      this.answer = undefined;
      const renew = async signal => {
        this.answer = await (id ? data('lease', {id}, signal) : data('leases', {after}, signal));
      };
      this.repeat(renew, RENEWAL, this.again());
    }
  }

  revoke({id}) {
    const text = 'Its owner may continue as if it still held the lease.';
    ask({title: `Revoke lease ${id}`, action: 'Revoke', ...revocation(id, text)}, async (_, {facts}) => {
      await member('lease/revoke', {ID: leaseId(id)});
      tell(`Revoked the lease, with ${count(facts.count, 'key')}`);
    });
  }

  one(lease) {
    if (!lease.exists) {
      return html`<div class="panel">${empty('timer', 'Lease not found', 'It may have expired.')}</div>`;
    }
    const whole = !lease.partly && lease.keys.length === lease.count;
    const revocable = may.act || (may.change && whole && lease.keys.every(key => may.write(decode(key))));
    const rows = lease.keys.map(key => html`<tr><td>${keyLink(nameOf(key))}</td></tr>`);
    return html`${panel(
        html`Lease <code>${lease.id}</code>`,
        facts([
          ['Granted TTL', seconds(lease.ttl)],
          ['Expires in', remaining(lease)],
          ['Keys', number(lease.count)],
        ], 'across'),
        revocable ? html`<button class="danger" @click=${() => this.revoke(lease)}>Revoke</button>` : '',
      )}
      ${lease.partly ? notice('info', 'The lease also has keys that you have no permission to read.') : ''}
      ${rows.length
        ? panel(rows.length < lease.count ? `The first ${rows.length} keys` : 'Keys', table('Keys', ['Key'], rows))
        : ''}`;
  }

  all({leases, total, next, partly}) {
    const row = lease => html`<tr>
      <td class="unbroken">${leaseLink(lease.id)}</td>
      <td class="number">${seconds(lease.ttl)}</td>
      <td class="unbroken">${remaining(lease)}</td>
      <td class="number">${number(lease.keys)}</td>
      <td class="wide">${lease.firstKey ? keyLink(nameOf(lease.firstKey)) : html`<span class="quiet">None</span>`}</td>
    </tr>`;
    const columns = ['Lease', '#Granted TTL', 'Expires in', '#Keys', 'First key'];
    const page = (text, after) => html`<a class="button" href=${address('leases', {after})}>${text}</a>`;
    return html`${partly ? notice('info', 'Only leases whose keys you can read are shown.') : ''}
      ${panel(
        count(total, 'lease'),
        leases.length
          ? table('Leases', columns, leases.map(row))
          : empty('timer', partly ? 'No leases that you can read' : 'No leases', 'Keys expire with their lease.'),
        [this.query.after ? page('First page') : '', next ? page('Next page', next) : ''],
      )}`;
  }

  render() {
    const {id} = this.query;
    const find = event => go('leases', {id: fieldsOf(event).search.trim()});
    const actions = id
      ? html`<a class="button" href=${address('leases')}>All leases</a>`
      : html`<form role="search" @submit=${find}>${searchField('Lease ID')}</form>`;
    return html`${heading('Leases', 'A lease deletes its keys unless its owner renews it in time.', actions)}
      ${this.when(this.answer, answer => (id ? this.one(answer) : this.all(answer)))}`;
  }
}
