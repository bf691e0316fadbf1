// SPDX-License-Identifier: Apache-2.0
import {html, svg} from 'lit';
import {data, decimal, member} from './api.js';
import {Part, ask, number, size, tell, time} from './ui.js';

const ALARMS = {1: 'NOSPACE', 2: 'CORRUPT'};
const BEHIND = 1000;
/** How many revisions a compaction leaves, unless another number is typed. */
const HISTORY = 10000;

class Cluster extends Part {
  static properties = {state: {state: true}};

  start() {
    let seen = '';
    this.repeat(async signal => {
      this.state = await data('cluster', {seen}, signal);
      seen = this.state.tag;
    });
  }

  name(id) {
    return this.state.members.find(one => one.id === id)?.name || id;
  }

  /** Asks, calls a method of etcd, and reports the result. */
  async change(title, explanation, action, method, body, danger) {
    const given = await ask(title, explanation, action, danger);
    if (given && (await this.run(() => member(method, body(given), this.signal)))) {
      tell(`${title}: done`);
    }
  }

  add() {
    this.change(
      'Add a member',
      html`<p>The new member gets a place in the cluster at once. Start it afterwards with <code>--initial-cluster-state existing</code>.</p>
        <label>Its peer URLs, separated by commas <input name="urls" required placeholder="http://host:2380"></label>
        <label class="line"><input type="checkbox" name="learner" checked> as a learner, which gets its vote later (safer)</label>`,
      'Add',
      'cluster/member/add',
      ({urls, learner}) => ({peerURLs: urls.split(',').map(url => url.trim()), isLearner: Boolean(learner)}),
    );
  }

  expel(one) {
    this.change(
      `Remove ${one.name || one.id}`,
      html`<p>The member leaves the cluster for good and stops. Its data cannot be used again. The others need ${Math.floor((this.state.members.length - 1) / 2) + 1} of ${this.state.members.length - 1} to work.</p>`,
      'Remove',
      'cluster/member/remove',
      () => ({ID: decimal(one.id)}),
      true,
    );
  }

  promote(one) {
    this.change(
      `Promote ${one.name || one.id}`,
      html`<p>The learner gets a vote. This fails if it has not caught up yet.</p>`,
      'Promote',
      'cluster/member/promote',
      () => ({ID: decimal(one.id)}),
    );
  }

  lead(one) {
    this.change(
      `Make ${one.name} the leader`,
      html`<p>Writes wait for a moment. Nothing is lost.</p>`,
      'Move leadership',
      'maintenance/transfer-leadership',
      () => ({targetID: decimal(one.id)}),
    );
  }

  defragment() {
    this.change(
      'Defragment this member',
      html`<p>Gives free space in the database of ${this.name(this.state.self)} back to the disk. Reads and writes continue.</p>`,
      'Defragment',
      'maintenance/defragment',
      () => ({}),
    );
  }

  compact() {
    this.change(
      'Compact the history',
      html`<p>Deletes all older values of keys up to a revision, on all members. Watches can no longer start before it.</p>
        <label>Revision <input name="revision" type="number" min="1" max=${this.state.revision} value=${Math.max(1, this.state.compacted, this.state.revision - HISTORY)} required></label>`,
      'Compact',
      'kv/compaction',
      ({revision}) => ({revision}),
      true,
    );
  }

  disarm(alarm) {
    this.change(
      `Disarm ${ALARMS[alarm.alarm]}`,
      html`<p>The cluster accepts writes again. If the reason remains, the alarm comes back.</p>`,
      'Disarm',
      'maintenance/alarm',
      () => ({action: 'DEACTIVATE', memberID: decimal(alarm.member), alarm: ALARMS[alarm.alarm]}),
    );
  }

  /** A picture: all members in a circle, and a line from the leader to each member that follows it. */
  picture() {
    const {members, leader} = this.state;
    const places = members.map((one, index) => {
      const angle = (2 * Math.PI * index) / members.length - Math.PI / 2;
      const radius = members.length > 1 ? 115 : 0;
      return {one, x: 180 + radius * Math.cos(angle), y: 155 + radius * Math.sin(angle)};
    });
    const top = places.find(place => place.one.id === leader);
    return html`<svg viewBox="0 0 360 330" role="img" aria-label=${`${members.length} members, led by ${top?.one.name ?? 'nobody'}`}>
      ${places
        .filter(place => top && place !== top)
        .map(({one, x, y}) => {
          const line = !one.answers ? 'lost' : one.behind > BEHIND ? 'behind' : '';
          return svg`<line x1=${top.x} y1=${top.y} x2=${x} y2=${y} class=${line}></line>`;
        })}
      ${places.map(
        ({one, x, y}) =>
          svg`<circle cx=${x} cy=${y} r="30" class=${one.id === leader ? 'leader' : one.answers ? '' : 'lost'}></circle>
            <text x=${x} y=${y + 4}>${(one.name || '?').slice(0, 8)}</text>
            <text x=${x} y=${y + 48} class="small">${this.roleOf(one)}</text>`,
      )}
    </svg>`;
  }

  roleOf(one) {
    if (one.id === this.state.leader) {
      return 'leader';
    }
    if (!one.answers) {
      return one.name ? 'does not answer' : 'not started';
    }
    return one.learner ? 'learner' : 'follower';
  }

  row(one) {
    const self = one.id === this.state.self;
    const leads = this.state.leader === this.state.self;
    const console = one.clientUrls.split(' ')[0];
    return html`<tr data-member=${one.name}>
      <td><strong>${one.name || '(not started)'}</strong>${self ? html` <span class="quiet">this one</span>` : ''}<br><code class="quiet">${one.id}</code></td>
      <td class=${one.answers ? '' : 'bad'}>${this.roleOf(one)}</td>
      <td class="number">${one.answers ? number(one.behind) : '–'}</td>
      <td>${one.answers ? this.space(one) : '–'}</td>
      <td><div class="row">
        ${leads && !one.learner && !self ? html`<button @click=${() => this.lead(one)}>Lead</button>` : ''}
        ${one.learner ? html`<button @click=${() => this.promote(one)}>Promote</button>` : ''}
        ${this.state.members.length > 1 ? html`<button class="danger" @click=${() => this.expel(one)}>Remove</button>` : ''}
        ${!self && console ? html`<a href="${console}/console/">console</a>` : ''}
      </div></td>
    </tr>`;
  }

  space(one) {
    const quota = one.quota > 0 ? one.quota : 0;
    return html`${size(one.sizeInUse)} <span class="quiet">of ${size(one.size)}</span>
      ${quota ? html`<br><meter min="0" max=${quota} high=${quota * 0.8} value=${one.size} title="quota ${size(quota)}"></meter>` : ''}`;
  }

  render() {
    const {state} = this;
    if (!state) {
      return html`${this.notice()}<p class="quiet">Loading…</p>`;
    }
    const leads = state.leader === state.self;
    return html`<h1>Cluster</h1>
      ${this.notice()}
      ${state.alarms.map(
        alarm => html`<p class="notice row spread" role="alert">
          <span>Alarm ${ALARMS[alarm.alarm]} of ${this.name(alarm.member)}: writes are refused.</span>
          <button @click=${() => this.disarm(alarm)}>Disarm</button>
        </p>`,
      )}
      <dl class="tiles">
        <div><dt>Leader</dt><dd id="leader" aria-live="polite">${state.leader ? this.name(state.leader) : html`<span class="bad">none</span>`}</dd></div>
        <div><dt>Term</dt><dd>${state.term}</dd></div>
        <div><dt>Revision</dt><dd>${number(state.revision)}</dd></div>
        <div><dt>Keys</dt><dd>${number(state.keys)}</dd></div>
        <div><dt>Leases</dt><dd>${number(state.leases)}</dd></div>
        <div><dt>Version</dt><dd>${state.version}</dd></div>
      </dl>
      <div class="cluster">
        <div class="panel">${this.picture()}</div>
        <div class="panel">
          <div class="row spread">
            <h2>Members</h2>
            <div class="row">
              <button @click=${this.add}>Add member</button>
              <button @click=${this.defragment}>Defragment</button>
              <button @click=${this.compact}>Compact</button>
            </div>
          </div>
          <div class="scroll">
            <table>
              <thead><tr><th>Member</th><th>Role</th><th class="number">Entries behind</th><th>Database</th><th></th></tr></thead>
              <tbody>${state.members.map(one => this.row(one))}</tbody>
            </table>
          </div>
          ${leads || !state.leader ? '' : html`<p class="quiet">Only the leader can hand over its role: open its console for that.</p>`}
        </div>
      </div>
      <div class="panel">
        <h2>Last changes of the leader</h2>
        <div class="scroll">
          <table>
            <thead><tr><th>Since</th><th>Term</th><th>Leader</th></tr></thead>
            <tbody>
              ${state.leaders.map(change => html`<tr><td>${time(change.since)}</td><td>${change.term}</td><td>${change.leader ? this.name(change.leader) : 'none'}</td></tr>`)}
            </tbody>
          </table>
        </div>
      </div>`;
  }
}

customElements.define('kvorum-cluster', Cluster);
