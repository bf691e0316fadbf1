// SPDX-License-Identifier: Apache-2.0
import {html, nothing} from 'lit';
import {address} from './address.js';
import {data, decode, member, nameOf} from './api.js';
import {state} from './state.js';
import {Part, count, empty, number, time} from './ui.js';
import {views} from './value.js';

const VERSIONS_AT_ONCE = 10;
const ROWS_MAX = 2000;

/** Returns when revisions were written, as texts by revision. The member knows some times only roughly. */
export async function timesOf(revisions, signal) {
  const {times} = await data('times', {revisions: [...new Set(revisions)].join()}, signal);
  const text = ({from, to}) => (to - from < 2000 ? time(to) : `before ${time(to + 999)}`);
  return Object.fromEntries(Object.entries(times).map(([revision, span]) => [revision, text(span)]));
}

/** Returns two values of a key side by side, in the best view in which they differ. */
export async function comparison(key, [before, after], titles) {
  const {differences} = await import('./difference.js');
  const values = await Promise.all([views(before, key), views(after, key)]);
  const [old, now] = values.map(value => value.views);
  const pairs = now.map(view => [old.find(({name}) => name === view.name)?.text, view.text]);
  const [left, right] = pairs.find(([one, other]) => one !== undefined && one !== other) ?? [old[0].text, now[0].text];
  const side = (text, line, tone) =>
    html`<span class="line ${tone}">${line}</span><pre class=${tone || nothing}>${text}</pre>`;
  const row = each =>
    each.skipped
      ? html`<span class="skipped">${count(each.skipped, 'unchanged line')}</span>`
      : [
          side(each.left, each.leftNumber, each.changed && each.left !== null ? 'removed' : ''),
          side(each.right, each.rightNumber, each.changed && each.right !== null ? 'added' : ''),
        ];
  const rows = await differences(left, right);
  const cut = `${count(rows.length - ROWS_MAX, 'more row')} not shown. Save the values to compare them in full.`;
  const shown = html`<div class="differences" role="group" aria-label="Differences" tabindex="0">
    ${titles.map(title => html`<strong>${title}</strong>`)}${rows.slice(0, ROWS_MAX).map(row)}
    ${rows.length > ROWS_MAX ? html`<span class="skipped">${cut}</span>` : ''}
  </div>`;
  return values.some(value => value.secret)
    ? html`<details class="secret"><summary>Show the differences, which contain a secret</summary>${shown}</details>`
    : shown;
}

/** The older values of a pair, and the differences between each one and the next. */
class Versions extends Part {
  static properties = {pair: {attribute: false}, versions: {state: true}, compared: {state: true}};

  willUpdate(changed) {
    if (changed.has('pair')) {
      this.reading = this.again();
      this.versions = undefined;
      this.compared = new Map();
      this.read([this.pair]);
    }
  }

  /** Whether the value before a version is still in the history. */
  hasOlder({version, mod_revision: revision}) {
    return version !== '1' && revision > (state.cluster?.compacted ?? 0);
  }

  read(known) {
    const {reading} = this;
    this.run(async () => {
      const versions = [...known];
      while (versions.length < known.length + VERSIONS_AT_ONCE && this.hasOlder(versions.at(-1))) {
        const revision = String(BigInt(versions.at(-1).mod_revision) - 1n);
        versions.push((await member('kv/range', {key: this.pair.key, revision}, reading)).kvs[0]);
      }
      this.times = await timesOf(versions.map(version => version.mod_revision), reading);
      this.versions = versions;
    });
  }

  compare(before, after) {
    const {compared} = this;
    if (!compared.has(after)) {
      const titles = [before, after].map(version => `Revision ${number(version.mod_revision)}`);
      this.run(async () => {
        compared.set(after, await comparison(decode(after.key), [decode(before.value), decode(after.value)], titles));
      });
    }
  }

  step(after, before, index) {
    const link = address('keys', {key: nameOf(before.key), revision: before.mod_revision});
    return html`<details ?open=${!index} @toggle=${event => event.target.open && this.compare(before, after)}>
      <summary>Revision ${number(after.mod_revision)}
        <span class="quiet">${this.times[after.mod_revision]}</span></summary>
      ${this.compared.get(after)}
      <p><a href=${link}>Show the previous value</a></p>
    </details>`;
  }

  render() {
    return this.when(this.versions, versions => {
      const oldest = versions.at(-1);
      const end = oldest.version === '1' ? 'The key was created' : 'Compacted. The oldest value was written';
      const text = `${end} at revision ${number(oldest.mod_revision)}.`;
      return versions.length === 1
        ? empty('history', 'No older values', text)
        : html`${versions.slice(1).map((before, index) => this.step(versions[index], before, index))}
            ${this.hasOlder(oldest)
              ? html`<button ?disabled=${this.busy} @click=${() => this.read(versions)}>Older values</button>`
              : html`<p class="quiet">${text}</p>`}`;
    });
  }
}

customElements.define('kvorum-versions', Versions);
