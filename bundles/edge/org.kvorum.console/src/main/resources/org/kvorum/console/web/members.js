// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address} from './address.js';
import {action, decimal, member} from './api.js';
import {condition, conditionOf, lag, links, role, space} from './roster.js';
import {may, memberName, state} from './state.js';
import {Part, ask, count, empty, facts, heading, icon, notice, number, panel, revisionLink, size, tell} from './ui.js';

const ALARMS = {1: 'NOSPACE', 2: 'CORRUPT'};
/** How many revisions a compaction leaves at most, unless another number is typed. */
const HISTORY = 10000;

/** The members, or the one with the `id` in the address, and the actions on them. */
export default class Members extends Part {
  static follows = ['cluster', 'health'];

  /** A learner refuses actions. */
  get acts() {
    const {members, self} = state.cluster ?? {};
    return may.administer && members?.some(one => one.id === self && !one.learner);
  }

  add() {
    const content = html`<p>The new member is added to the member list immediately. Start it afterwards with
        <code>--initial-cluster-state existing</code>.</p>
      <label>Its peer URLs, separated by commas <input name="urls" required placeholder="https://host:2380"></label>
      <label class="line"><input type="checkbox" name="learner" checked>As a non-voting learner (safer)</label>`;
    ask({title: 'Add a member', content, action: 'Add'}, async ({urls, learner}) => {
      await member('cluster/member/add', {peerURLs: urls.split(',').map(url => url.trim()), isLearner: !!learner});
      tell('Member added');
    });
  }

  expel({id}) {
    const rest = state.cluster.members.filter(one => !one.learner && one.id !== id);
    const voters = rest.length;
    const weak = rest.map(one => ({...one, ...conditionOf(one)})).filter(({tone}) => tone && tone !== 'good');
    const content = html`<p>The member is permanently removed, and stops. Its data cannot be used again.
      Afterwards, the cluster needs ${Math.floor(voters / 2) + 1} of ${count(voters, 'voter')}.</p>
      ${weak.map(one => notice('warn', `${memberName(one.id)} is not healthy: ${one.word.toLowerCase()}.`))}`;
    const name = memberName(id);
    ask({title: `Remove ${name}`, content, action: 'Remove', danger: true}, async () => {
      await member('cluster/member/remove', {ID: decimal(id)});
      tell(`Removed ${name}`);
    });
  }

  promote({id, name}) {
    const content = html`<p>The learner becomes a voting member. It must have caught up first.</p>`;
    ask({title: `Promote ${name}`, content, action: 'Promote'}, async () => {
      await member('cluster/member/promote', {ID: decimal(id)});
      tell(`${name} votes`);
    });
  }

  lead({id, name}) {
    const content = html`<p>Writes pause briefly. Nothing is lost.</p>`;
    ask({title: `Make ${name} the leader`, content, action: 'Transfer leadership'}, async () => {
      await action('lead', {target: id});
      tell(`${name} leads`);
    });
  }

  defragment({id, name}) {
    const content = html`<p>Returns the free space in the database to the file system. Reads and writes continue.</p>`;
    ask({title: `Defragment ${name}`, content, action: 'Defragment'}, async () => {
      await action('defragment', {member: id});
      tell(`Defragmented ${name}`);
    });
  }

  compact() {
    const {compacted, revision} = state.cluster;
    const least = Math.max(0, compacted) + 1;
    const content = html`<p>Deletes the older values of all keys before a revision, on all members. Watches, and an undo
        without a backup, can no longer read them.</p>
      <label>Revision <input name="revision" type="number" required min=${least} max=${revision}
        value=${Math.max(Math.ceil((least + revision) / 2), revision - HISTORY)}></label>`;
    ask({title: 'Compact the history', content, action: 'Compact', danger: true}, async given => {
      await member('kv/compaction', given);
      tell(`Compacted the history up to revision ${number(given.revision)}`);
    });
  }

  alarm(alarm) {
    const name = ALARMS[alarm.alarm];
    const content = html`<p>The cluster accepts writes again. If the cause persists, the alarm is raised again.</p>`;
    const disarm = () =>
      ask({title: `Disarm ${name}`, content, action: 'Disarm'}, () =>
        member('maintenance/alarm', {action: 'DEACTIVATE', memberID: decimal(alarm.member), alarm: name}),
      );
    return notice(
      'bad',
      `${memberName(alarm.member)} has raised the alarm ${name}, so writes are rejected.`,
      this.acts ? html`<button @click=${disarm}>Disarm</button>` : '',
    );
  }

  actions(one) {
    const {leader, members} = state.cluster;
    const button = (offered, text, click, style = '') =>
      offered ? html`<button class=${style} @click=${() => click.call(this, one)}>${text}</button>` : '';
    const lastVoter = !one.learner && members.filter(other => !other.learner).length === 1;
    return html`<div class="foot">
      ${button(leader && leader !== one.id && one.reachable && !one.learner, 'Make leader', this.lead)}
      ${button(leader && one.learner && one.name, 'Promote', this.promote)}
      ${button(one.reachable, 'Defragment', this.defragment)}
      ${button(leader && !lastVoter, 'Remove', this.expel, 'danger')}
    </div>`;
  }

  card(one) {
    const urls = text => (text ? text.split(' ').map(url => html`<div class="mono">${url}</div>`) : '–');
    const version = state.health?.members.find(other => other.id === one.id)?.version;
    const page = (name, text) => html`<a href=${address(name, {member: one.id})}>${text}</a>`;
    return html`<section class="panel member" data-member=${one.name}>
      <div class="head">
        <h2><a href=${address('members', {id: one.id})}>${one.name || one.id}</a>
          ${one.id === state.cluster.self ? html`<span class="quiet small">this console</span>` : ''}</h2>
        ${condition(one)}
      </div>
      ${facts([
        ['Role', role(one)],
        ['Raft log', lag(one)],
        ['Database', space(one)],
        ['In use', one.reachable ? size(one.sizeInUse) : '–'],
        ['Build', one.build ?? '–'],
        ['etcd version', version ?? '–'],
        ['ID', html`<code>${one.id}</code>`],
        ['Client URLs', urls(one.clientUrls)],
        ['Peer URLs', urls(one.peerUrls)],
        may.administer && one.reachable
          && ['More', [page('platform', 'Platform'), ' · ', page('settings', 'Settings')]],
      ])}
      ${this.acts ? this.actions(one) : ''}
    </section>`;
  }

  cluster({cluster, clusterVersion, term, revision, compacted}) {
    const offered = this.acts && compacted < revision;
    return panel(
      'Cluster',
      facts([
        ['ID', html`<code>${cluster}</code>`],
        ['Cluster version', clusterVersion.split('.', 2).join('.') || '–'],
        ['Term', number(term)],
        ['Revision', revisionLink(revision)],
        ['History', compacted > 0 ? `Since revision ${number(compacted)}` : 'Complete'],
      ], 'across'),
      offered ? html`<button @click=${this.compact}>Compact</button>` : '',
    );
  }

  render() {
    const {id} = this.query;
    const add = html`<button class="main" @click=${this.add}>${icon('plus')}Add member</button>`;
    const all = html`<a class="button" href=${address('members')}>All members</a>`;
    const offered = id ? all : this.acts ? add : '';
    return html`${heading('Members', 'You can manage the cluster from the console of any voting member.', offered)}
      ${this.when(state.cluster, cluster => {
        const shown = cluster.members.filter(one => !id || one.id === id);
        return html`${cluster.alarms.map(alarm => this.alarm(alarm))}
          ${shown.length
            ? html`<div class="grid cards">${shown.map(one => this.card(one))}</div>`
            : empty('server', 'Member not found', 'It may have been removed or replaced.')}
          ${links(id)}
          ${id ? '' : this.cluster(cluster)}`;
      })}`;
  }
}
