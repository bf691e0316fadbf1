// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address} from './address.js';
import {data} from './api.js';
import './chart.js';
import {RENEWAL, readSamples} from './samples.js';
import {may} from './state.js';
import {Part, choices, clock, empty, heading, measured, notice, number, panel, size, table} from './ui.js';

const RANGES = {'10m': ['10 minutes', 600], '1h': ['1 hour', 3600], '4h': ['4 hours', 14400]};
const SLOW_MAX = 50;

/** The title, the unit and the series of the charts that have one line for each member. */
const CHARTS = [
  ['Throughput by member', 'rate', undefined],
  ['Failed requests', 'rate', ['failed']],
  ['Write latency, p99', 'millis', ['write p99']],
  ['Read latency, p99', 'millis', ['read p99']],
  ['Write latency, median', 'millis', ['write p50']],
  ['Read latency, median', 'millis', ['read p50']],
  ['WAL fsync latency, p99', 'millis', ['WAL fsync p99']],
  ['Backend commit latency, p99', 'millis', ['backend commit p99']],
  ['Apply latency, p99', 'millis', ['apply p99']],
  ['CPU starvation', 'percent', ['CPU starvation']],
  ['CPU throttling', 'percent', ['CPU throttling']],
  ['JVM pauses', 'percent', ['JVM pauses']],
  ['Database', 'bytes', ['database']],
  ['Database in use', 'bytes', ['database in use']],
  ['Memory', 'bytes', ['memory']],
  ['Heap', 'bytes', ['heap']],
  ['Watches', 'count', ['watches']],
  ['Open files', 'count', ['open files']],
];

/** The last hours of all members, without any other program. */
export default class Performance extends Part {
  static properties = {samples: {state: true}, slow: {state: true}};

  get range() {
    return Object.hasOwn(RANGES, this.query.range) ? this.query.range : '10m';
  }

  willUpdate() {
    if (this.followed !== this.range) {
      this.followed = this.range;
      this.repeat(signal => this.renew(RANGES[this.range][1], signal), RENEWAL, this.again());
    }
  }

  async renew(seconds, signal) {
    const samples = await readSamples(seconds, signal);
    const charts = CHARTS.map(([name, unit, series]) => ({name, unit, lines: samples.byMember(series)}));
    this.charts = [{name: 'Throughput by request type', unit: 'rate', lines: samples.byKind()}, ...charts];
    this.samples = samples;
    if (may.administer) {
      const slow = [];
      for (const {id, name} of samples.members.filter(one => one.reachable)) {
        const {requests = []} = await data('slow', {member: id}, signal);
        slow.push(...requests.map(request => ({...request, member: name})));
      }
      this.slow = slow.sort((left, right) => right.start - left.start).slice(0, SLOW_MAX);
    }
  }

  busiest(title, column, rows) {
    const row = ([name, rate]) =>
      html`<tr><td class="mono">${name || `without a ${column === 'Prefix' ? 'prefix' : 'name'}`}</td>
        <td class="number">${measured(rate)}/s</td></tr>`;
    const none = () => empty('activity', 'No requests', 'This list covers the last ten seconds.');
    return panel(title, rows.length ? table(title, [column, '#Requests'], rows.map(row)) : none());
  }

  slowRequests() {
    const row = one => html`<tr>
      <td class="unbroken">${clock(one.start)}</td><td>${one.member}</td>
      <td class="number">${number(one.millis)} ms</td>
      <td>${one.method.split('/').at(-1)}</td><td class="mono wide">${one.content}</td>
      <td class="number">${size(one.responseBytes)}</td><td class="mono unbroken">${one.client}</td>
    </tr>`;
    const columns = ['Time', 'Member', '#Duration', 'Method', 'Request', '#Response size', 'Client'];
    const none = () => empty('check', 'No slow requests');
    return panel('Slow requests', this.slow.length ? table('Slow requests', columns, this.slow.map(row)) : none());
  }

  render() {
    const link = ([range, [name]]) => [name, address('performance', {range}), range === this.range];
    const chart = ({name, unit, lines}) =>
      html`<kvorum-chart name=${name} unit=${unit} span=${RANGES[this.range][1]} .lines=${lines}></kvorum-chart>`;
    const ranges = choices('Time range', Object.entries(RANGES).map(link));
    return html`${heading('Performance', 'All members, measured every ten seconds.', ranges)}
      ${this.when(this.samples, samples => html`
        ${samples.members
          .filter(one => !one.reachable)
          .map(one => notice('warn', `${one.name} reports no metrics, so its requests are not in the totals.`))}
        <div class="grid">${this.charts.map(chart)}</div>
        ${this.slow
          ? html`<div class="grid">
              ${this.busiest('Busiest prefixes', 'Prefix', samples.busiest('prefixes'))}
              ${this.busiest('Busiest clients', 'Client', samples.busiest('users'))}
            </div>
            ${this.slowRequests()}`
          : ''}`)}`;
  }
}
