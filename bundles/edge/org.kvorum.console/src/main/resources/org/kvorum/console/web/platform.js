// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {refine} from './address.js';
import {action, data} from './api.js';
import {isRunning, startJob} from './jobs.js';
import {MemberPage} from './memberpage.js';
import {may, memberName} from './state.js';
import {ask, badge, bar, capital, count, empty, facts, panel, searchField, size, table} from './ui.js';

const KINDS = ['plugin', 'member', 'platform', 'library'];

const stateBadge = text => badge(/^active$/i.test(text) ? 'good' : '', capital(text.toLowerCase()));

/** The bundles, plugins and storage engines of a member. */
export default class Platform extends MemberPage {
  static follows = ['cluster', 'jobs'];

  name = 'platform';
  renewal = 1000;

  switchEngine() {
    const {member} = this;
    const label = memberName(member);
    const look = async signal => {
      const {storage} = await data('platform', {member}, signal);
      if (!storage || storage.progress) {
        throw new Error(`${label} is ${storage ? 'switching its engine already' : 'unreachable'}.`);
      }
      return {engine: storage.engine, others: storage.engines.filter(name => name !== storage.engine)};
    };
    const content = ({engine, others}) => html`<p>${label} copies its data from <code>${engine}</code> to the new engine
        while it serves clients. It needs free space for both copies. If the switch fails, it keeps its engine.</p>
      <p>etcd can read only <code>bbolt</code> data. <code>memory</code> keeps all data in the heap.</p>
      <label>Engine <select name="name" required>
        <option value="">Choose…</option>${others.map(name => html`<option value=${name}>${name}</option>`)}
      </select></label>`;
    // The dialog does not wait for the switch, so that the page can show its progress.
    ask({title: 'Switch the storage engine', content, action: 'Switch', look}, ({name}) => {
      startJob({title: `The engine switch of ${label}`, id: `engine ${member}`, cancelable: false}, async () => {
        await action('engine', {member, name});
        return `The engine of ${label} is now ${name}`;
      });
    });
  }

  storage({engine, engines, durable, diskBytes, sizeBytes, sizeInUseBytes, progress}) {
    const others = engines.filter(name => name !== engine);
    const switching = progress
      ? html`To ${progress.target}: ${Math.floor(100 * progress.fraction)} %, ${count(progress.recordsCopied, 'record')}
          ${bar('Copy progress', progress.fraction)}`
      : isRunning(`engine ${this.member}`) && 'Starting…';
    return panel(
      'Storage engine',
      facts([
        ['Engine', html`<strong id="engine">${engine}</strong>`],
        switching && ['Switch', switching],
        [durable ? 'On disk' : 'In memory', size(diskBytes)],
        ['Database', `${size(sizeBytes)}, of which ${size(sizeInUseBytes)} are in use`],
        ['Other engines', others.join(', ') || 'None'],
      ]),
      may.act && others.length && !switching ? html`<button @click=${this.switchEngine}>Switch engine</button>` : '',
    );
  }

  plugins(plugins) {
    const row = ({file, state, problem}) => html`<tr>
      <td class="wide"><code>${file}</code><div class="bad">${problem}</div></td>
      <td>${problem ? badge('bad', capital(state.toLowerCase())) : stateBadge(state)}</td>
    </tr>`;
    const none = empty('blocks', 'No plugins', html`Put a jar into the directory of <code>--plugins-dir</code>.`);
    return panel('Plugins', plugins.length ? table('Plugins', ['File', 'State'], plugins.map(row)) : none);
  }

  bundles(all) {
    const {search = ''} = this.query;
    const shown = all.filter(({name, description = '', kind}) =>
      `${name} ${description} ${kind}`.toLowerCase().includes(search.toLowerCase()),
    );
    shown.sort((left, right) => KINDS.indexOf(left.kind) - KINDS.indexOf(right.kind) || left.id - right.id);
    const row = bundle => html`<tr>
      <td class="number">${bundle.id}</td>
      <td class="wide"><code>${bundle.name}</code><div class="quiet small">${bundle.description}</div></td>
      <td class="unbroken">${bundle.version}</td><td>${capital(bundle.kind)}</td><td>${stateBadge(bundle.state)}</td>
    </tr>`;
    return panel(
      count(all.length, 'bundle'),
      shown.length
        ? table('Bundles', ['#Id', 'Bundle', 'Version', 'Kind', 'State'], shown.map(row))
        : empty('search', 'No bundle matches'),
      searchField('Search bundles', search, text => refine('platform', {...this.query, search: text})),
    );
  }

  content({storage, plugins, bundles}) {
    return html`<div class="grid">${this.storage(storage)}${this.plugins(plugins)}</div>${this.bundles(bundles)}`;
  }

  render() {
    const java = this.answer?.java;
    return this.page('Platform', `Storage engine, plugins and bundles.${java ? ` It runs on Java ${java}.` : ''}`);
  }
}
