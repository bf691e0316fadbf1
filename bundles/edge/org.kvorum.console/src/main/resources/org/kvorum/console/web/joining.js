// SPDX-License-Identifier: Apache-2.0
// The steps of a new member: the command that starts it, and its progress.
import {html} from 'lit';
import {refine} from './address.js';
import {data} from './api.js';
import {state} from './state.js';
import {Part, button, count, notice, panel, tell} from './ui.js';

const RENEWAL = 10_000;
/** The flags that all members need alike. */
const SHARED = new Set(`
  auth-token auto-compaction-mode auto-compaction-retention election-timeout heartbeat-interval max-learners
  max-request-bytes max-txn-ops quota-backend-bytes
`.trim().split(/\s+/));
const TLS = /^(peer-)?(auto-tls|cert-file|client-cert-auth|key-file|trusted-ca-file)$/;

/**
 * @typedef {object} Member
 * @property {string} id
 * @property {string} name Empty until it has started.
 * @property {string} peerUrls With spaces between them.
 * @property {string} [clientUrls]
 * @property {boolean} learner
 * @property {boolean} reachable
 * @property {number} [behind]
 */

/** @typedef {{name: string, value: string, changed: boolean}} Setting */

/** @param {string} word */
const quoted = word => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);

/**
 * A member can listen only on an address, and not on a host name.
 * @param {string[]} urls
 */
const listening = urls => [
  ...new Set(urls.map(url => url.replace(/(?<=^https?:\/\/)(?!localhost:|[\d.]+:|\[)[^:]+/, '0.0.0.0'))),
];

/**
 * Returns the usual client URL for a peer URL: that with the port before, or the next one that no member has.
 * @param {string} peerUrl
 * @param {Member[]} members
 */
function clientUrlFor(peerUrl, members) {
  const used = members.flatMap(one => `${one.peerUrls} ${one.clientUrls}`.split(' '));
  const [, host, peerPort] = /^\w+:(.*:)(\d+)$/.exec(peerUrl) ?? [];
  let port = Number(peerPort) - 1;
  while (used.some(url => url.endsWith(host + port))) {
    port++;
  }
  return host ? location.protocol + host + port : peerUrl;
}

/**
 * Returns the command that starts a new member.
 * @param {Member} joining
 * @param {{name: string, client: string}} chosen
 * @param {Member[]} members
 * @param {Setting[]} settings Those of a running member.
 */
function command(joining, {name, client}, members, settings) {
  const peerUrls = joining.peerUrls.split(' ');
  const clientUrls = client.split(',').map(url => url.trim());
  const all = members.flatMap(one =>
    one.peerUrls.split(' ').map(url => `${one.id === joining.id ? name : one.name || one.id}=${url}`));
  const shared = settings.filter(one => one.changed && (SHARED.has(one.name) || TLS.test(one.name)));
  const flags = [
    ['name', name],
    ['data-dir', `${name}.etcd`],
    ['listen-peer-urls', listening(peerUrls)],
    ['initial-advertise-peer-urls', peerUrls],
    ['listen-client-urls', listening(clientUrls)],
    ['advertise-client-urls', clientUrls],
    ['initial-cluster', all],
    ['initial-cluster-state', 'existing'],
    ...shared.map(one => [one.name, one.value]),
  ];
  return ['kvorum', ...flags.map(([flag, value]) => `--${flag}=${quoted(String(value))}`)].join(' \\\n  ');
}

/** Shows the next step for a member. Its `name` and its `client` URL are in the address. */
class Joining extends Part {
  static properties = {...Part.properties, member: {attribute: false}, settings: {state: true}};

  constructor() {
    super();
    /** @type {Member} */
    this.member = {id: '', name: '', peerUrls: '', learner: true, reachable: false};
    /** @type {Setting[] | undefined} */
    this.settings = undefined;
    /** @type {Record<string, string>} */
    this.query = {};
  }

  start() {
    /** @param {AbortSignal} signal */
    const renew = async signal => (this.settings = (await data('settings', {}, signal)).settings);
    this.repeat(renew, RENEWAL);
  }

  /**
   * Browsers have a clipboard only for HTTPS and for localhost.
   * @param {Event} event
   */
  async copy({target}) {
    const text = /** @type {Element} */ (/** @type {Element} */ (target).closest('section')?.querySelector('pre'));
    getSelection()?.selectAllChildren(text);
    const copied = await navigator.clipboard?.writeText(text.textContent).then(() => true, () => false);
    tell(copied ? 'Copied' : 'The command is selected. Copy it with the keyboard');
  }

  /** @param {Setting[]} settings */
  commandView(settings) {
    const {member, query} = this;
    const {members = []} = /** @type {{members?: Member[]}} */ (state.cluster ?? {});
    const usual = {name: `m-${member.id.slice(0, 4)}`, client: clientUrlFor(member.peerUrls.split(' ')[0], members)};
    const chosen = {name: query.name?.trim() || usual.name, client: query.client?.trim() || usual.client};
    /** @param {{target: HTMLInputElement}} event */
    const typed = ({target}) => refine('members', {...query, [target.name]: target.value});
    const files = settings.some(({name, value, changed}) =>
      changed && (TLS.test(name) || (name === 'auth-token' && value.includes('key='))));
    const text = command(member, chosen, members, settings);
    return html`<div class="body">
      <div class="row fields" @input=${typed}>
        <label>Name <input name="name" placeholder=${usual.name} .value=${query.name ?? ''}></label>
        <label class="grow">Client URLs
          <input name="client" placeholder=${usual.client} .value=${query.client ?? ''}></label>
      </div>
      <pre class="command">${text}</pre>
      ${text.includes('***') ? notice('warn', 'The console does not show secrets. Replace *** with the value.') : ''}
      ${files ? notice('warn', 'The paths are those of this member. The new one needs its own files there.') : ''}
      ${notice('info', 'Run this on its host, in a directory without old data. Waiting for it to start…')}
    </div>`;
  }

  render() {
    const {name, learner, reachable, behind} = this.member;
    if (!name) {
      const copy = this.settings ? button('copy', 'Copy', this.copy) : '';
      return panel('Start the member', this.when(this.settings, this.commandView.bind(this)), copy);
    }
    if (!reachable || behind === undefined) {
      return notice('warn', `${name} has started. Waiting for it to respond…`);
    }
    return behind
      ? notice('info', `${name} is catching up: ${count(behind, 'entry', 'entries')} behind.`)
      : notice('good', learner ? `${name} has caught up. Promote it to a voter.` : `${name} has joined, and votes.`);
  }
}

customElements.define('kvorum-joining', /** @type {any} */ (Joining));
