// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address, go} from './address.js';
import {action, decimal, hexadecimal, member} from './api.js';
import './joining.js';
import {NOSPACE, condition, conditionOf, lag, links, role, space} from './roster.js';
import {may, memberName, state} from './state.js';
import {Part, ask, count, empty, facts, heading, icon, notice, number, panel, revisionLink, size, tell} from './ui.js';

const ALARMS = {1: 'NOSPACE', 2: 'CORRUPT'};
/** How many revisions a compaction leaves at most, unless another number is typed. */
const HISTORY = 10000;

const quorumOf = voters => Math.floor(voters / 2) + 1;

/** Returns the ids of the voters. Fails if a member is named, and is no longer in the cluster. */
async function readVoters(signal, id) {
  const {members} = await member('cluster/member/list', {linearizable: true}, signal);
  if (id && !members.some(one => hexadecimal(one.ID) === id)) {
    throw new Error('This member was removed.');
  }
  return members.filter(one => !one.isLearner).map(one => hexadecimal(one.ID)).sort();
}

/** Says what a change means for the quorum, by the ids of the voters after it. */
function quorumAfter(voters) {
  const known = state.cluster?.members.filter(one => voters.includes(one.id)) ?? [];
  const weak = known.map(one => ({...one, ...conditionOf(one)})).filter(({tone}) => tone && tone !== 'good');
  const lost = state.cluster && known.filter(one => one.reachable).length < quorumOf(voters.length);
  return html`<p>Afterwards, the cluster needs ${quorumOf(voters.length)} of ${count(voters.length, 'voter')}.</p>
    ${weak.map(one => notice('warn', `${memberName(one.id)} is not healthy: ${one.word.toLowerCase()}.`))}
    ${lost ? notice('bad', 'The cluster loses its quorum, and accepts no writes until enough voters run.') : ''}`;
}

/** Returns the active alarms, each with its name and the id of its member. */
async function readAlarms(signal) {
  const {alarms = []} = await member('maintenance/alarm', {action: 'GET'}, signal);
  return alarms.map(({alarm, memberID = 0}) => ({name: alarm, id: hexadecimal(memberID)}));
}

/** An alarm outlasts its member. That of id 0 is about no particular one. */
function raisers(ids) {
  const isMember = id => !state.cluster || state.cluster.members.some(one => one.id === id);
  const name = id => (id === '0' ? 'the cluster' : isMember(id) ? memberName(id) : `removed member ${id}`);
  return ids.map(name).join(', ');
}

/** The members, or the one with the `id` in the address, and the actions on them. */
export default class Members extends Part {
  static follows = ['cluster', 'health'];

  async add() {
    const content = (voters, {voter}) => html`<p>The next page shows the command that starts the new member.</p>
      <label>Name <input name="name" required autofocus pattern="\\s*[^\\s,=]+\\s*"></label>
      <label>Its peer URLs, separated by commas <input name="urls" required placeholder="https://host:2380"></label>
      <label class="line"><input type="checkbox" name="voter">As a voter at once, instead of a learner</label>
      ${voter
        ? html`${quorumAfter([...voters, 'new'])}<p>A learner is safer: it votes only after you promote it.</p>`
        : ''}`;
    const text = (_, {voter}) => (voter ? 'Add as a voter' : 'Add as a learner');
    let added;
    await ask({title: 'Add a member', content, action: text, look: readVoters}, async given => {
      const name = given.name.trim();
      if (state.cluster?.members.some(one => one.name === name)) {
        throw new Error(`Another member has the name ${name}.`);
      }
      const peerURLs = given.urls.split(',').map(url => url.trim()).filter(Boolean);
      const answer = await member('cluster/member/add', {peerURLs, isLearner: !given.voter});
      added = {id: hexadecimal(answer.member.ID), name};
    });
    added && go('members', added);
  }

  expel({id}) {
    const name = memberName(id);
    const content = voters => html`<p>The member is permanently removed, and stops. Its data cannot be used again.
        ${id === state.session.member.id ? 'This console stops with it.' : ''}</p>
      ${quorumAfter(voters.filter(other => other !== id))}`;
    const look = signal => readVoters(signal, id);
    ask({title: `Remove ${name}`, content, action: 'Remove', danger: true, look}, async () => {
      await member('cluster/member/remove', {ID: decimal(id)});
      tell(`Removed ${name}`);
    });
  }

  promote({id, name}) {
    const content = voters => html`<p>The learner becomes a voting member. It must have caught up first.</p>
      ${quorumAfter([...new Set([...voters, id])])}`;
    ask({title: `Promote ${name}`, content, action: 'Promote', look: signal => readVoters(signal, id)}, async () => {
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
    const {compacted, revision, alarms} = state.cluster;
    const least = Math.max(0, compacted) + 1;
    const full = alarms.some(({alarm}) => alarm === NOSPACE);
    const content = html`<p>Deletes the older values of all keys before a revision, on all members. Watches, and an undo
        without a backup, can no longer read them.
        ${full ? 'The database is full, so the suggestion keeps only the current values.' : ''}</p>
      <label>Revision <input name="revision" type="number" required min=${least} max=${revision}
        value=${full ? revision : Math.max(Math.ceil((least + revision) / 2), revision - HISTORY)}></label>`;
    ask({title: 'Compact the history', content, action: 'Compact', danger: true}, async given => {
      // A defragmentation frees only what has been deleted by then.
      await member('kv/compaction', {...given, physical: full}, undefined, Infinity);
      tell(`Compacted the history up to revision ${number(given.revision)}`);
    });
  }

  /** One alarm of any member blocks the writes of all. */
  disarm(name) {
    const look = async signal => {
      const ids = (await readAlarms(signal)).filter(alarm => alarm.name === name).map(alarm => alarm.id).sort();
      if (!ids.length) {
        throw new Error('This alarm is no longer active.');
      }
      return ids;
    };
    const full = state.cluster.members.filter(one => name === 'NOSPACE' && one.size >= one.quota).map(one => one.name);
    const again = full.length ? `Still above the quota: ${full.join(', ')}. The next write may raise it again.` : '';
    const content = ids => html`<p>Clears the alarm of ${raisers(ids)}. If the cause persists, it is raised again.</p>
      ${name === 'CORRUPT' ? notice('warn', 'Remove or repair a corrupt member first, or it serves wrong data.') : ''}
      ${again ? notice('warn', again) : ''}`;
    ask({title: `Disarm ${name}`, content, action: 'Disarm', look}, async (_, {facts: ids}) => {
      for (const id of ids) {
        await member('maintenance/alarm', {action: 'DEACTIVATE', memberID: decimal(id), alarm: name});
      }
      const left = [...new Set((await readAlarms()).map(alarm => alarm.name))].join(' and ');
      const result = left ? `Writes are still rejected, because of ${left}` : `No alarm is active. ${again}`;
      tell(result, Boolean(left || again));
    });
  }

  alarm([kind, alarms]) {
    const name = ALARMS[kind];
    const steps = kind === NOSPACE ? 'Delete keys or compact, defragment each member, and then disarm it.' : '';
    return notice(
      'bad',
      `The alarm ${name} of ${raisers(alarms.map(alarm => alarm.member))} is active, so writes are rejected. ${steps}`,
      may.act ? html`<button @click=${() => this.disarm(name)}>Disarm</button>` : '',
    );
  }

  actions(one) {
    const {leader, members} = state.cluster;
    const button = (offered, text, click, style = '') =>
      offered ? html`<button class=${style} @click=${() => click.call(this, one)}>${text}</button>` : '';
    const lastVoter = !one.learner && members.filter(other => !other.learner).length === 1;
    const start = html`<a class="button" href=${address('members', {id: one.id})}>Start it</a>`;
    return html`<div class="foot">
      ${one.name || this.query.id ? '' : start}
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
      ${may.act ? this.actions(one) : ''}
    </section>`;
  }

  cluster({cluster, clusterVersion, term, revision, compacted}) {
    const offered = may.act && compacted < revision;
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
    const offered = id ? all : may.act ? add : '';
    return html`${heading('Members', 'You can manage the cluster from the console of any voting member.', offered)}
      ${this.when(state.cluster, cluster => {
        const shown = cluster.members.filter(one => !id || one.id === id);
        const joining = id && may.act && shown.find(one => !one.name || one.learner || this.query.name);
        return html`${[...Map.groupBy(cluster.alarms, ({alarm}) => alarm)].map(group => this.alarm(group))}
          ${joining ? html`<kvorum-joining .member=${joining} .query=${this.query}></kvorum-joining>` : ''}
          ${shown.length
            ? html`<div class="grid cards">${shown.map(one => this.card(one))}</div>`
            : empty('server', 'Member not found', 'It may have been removed or replaced.')}
          ${links(id)}
          ${id ? '' : this.cluster(cluster)}`;
      })}`;
  }
}
