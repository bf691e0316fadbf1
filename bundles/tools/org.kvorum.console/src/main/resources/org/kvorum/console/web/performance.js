// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import uPlot from 'uplot';
import {data} from './api.js';
import {Part, pause, size, time} from './ui.js';

const PLOTS = [
  {title: 'Requests per second', series: ['puts', 'ranges', 'deletes', 'transactions']},
  {title: 'Time of requests (ms)', series: ['write p50', 'write p99', 'read p50', 'read p99']},
  {title: 'Disk and store (ms)', series: ['log sync p99', 'store commit p99', 'apply p99']},
  {title: 'Memory', series: ['memory', 'heap'], unit: size},
  {title: 'Database', series: ['database', 'database in use'], unit: size},
  {title: 'Watches and open files', series: ['watches', 'open files']},
];

const COLORS = ['#3b82f6', '#f59e0b', '#22a06b', '#d6409f'];

/** The last hours of the member, without any other program. */
class Performance extends Part {
  static properties = {top: {state: true}, empty: {state: true}, slow: {state: true}};

  constructor() {
    super();
    this.times = [];
    this.values = {};
    this.empty = true;
  }

  start() {
    const styles = document.createElement('link');
    styles.rel = 'stylesheet';
    styles.href = import.meta.resolve('uplot').replace('uPlot.esm.js', 'uPlot.min.css');
    document.head.append(styles);
    this.plots = [];
    this.times = [];
    this.values = {};
    this.repeat(async signal => {
      const after = this.times.at(-1);
      const answer = await data('history', after ? {after} : {}, signal);
      this.times.push(...answer.times);
      for (const [name, values] of Object.entries(answer.values)) {
        (this.values[name] ??= []).push(...values);
      }
      this.top = answer.top;
      // only the user root may see the keys of others
      this.slow = await data('slow', {}, signal).catch(() => []);
      this.empty = !this.times.length;
      await this.updateComplete;
      this.draw();
      if (this.empty) {
        await pause(1000);
      }
    });
    window.addEventListener('resize', () => this.draw(true), {signal: this.signal});
    window.addEventListener('theme', () => this.draw(true), {signal: this.signal});
  }

  draw(anew = false) {
    // a canvas needs the colors of the current theme as numbers
    const heading = getComputedStyle(this.querySelector('th, h2'));
    const panel = getComputedStyle(this.querySelector('.panel'));
    const axis = {stroke: heading.color, grid: {stroke: panel.borderTopColor, width: 1}};
    PLOTS.forEach(({title, series, unit}, index) => {
      const place = this.querySelectorAll('.plot')[index];
      const columns = [this.times.map(time => time / 1000), ...series.map(name => this.values[name] ?? [])];
      if (this.plots[index] && !anew) {
        this.plots[index].setData(columns);
        return;
      }
      this.plots[index]?.destroy();
      const format = unit ? (_, values) => values.map(value => value === null ? '' : unit(value)) : undefined;
      this.plots[index] = new uPlot(
        {
          width: place.clientWidth,
          height: 220,
          ariaLabel: title,
          scales: {x: {range: (_, min, max) => [Math.min(min, max - 600), max]}, y: {range: (_, min, max) => [0, max > 0 ? max * 1.1 : 1]}},
          axes: [{...axis, space: 80}, {...axis, size: unit ? 80 : 60, values: format}],
          series: [
            {},
            ...series.map((label, at) => ({
              label,
              stroke: COLORS[at],
              width: 2,
              value: (_, value) => (value === null || value === undefined ? '–' : unit ? unit(value) : value.toFixed(value < 10 ? 2 : 0)),
            })),
          ],
        },
        columns,
        place,
      );
    });
  }

  ranking(title, rows) {
    return rows?.length
      ? html`<div class="panel">
          <h2>${title}</h2>
          <table>
            <tbody>${rows.map(row => html`<tr><td class="mono">${row.name || '(none)'}</td><td class="number">${row.rate.toFixed(1)}/s</td></tr>`)}</tbody>
          </table>
        </div>`
      : '';
  }

  slowRequests() {
    return this.slow?.length
      ? html`<div class="panel scroll">
          <h2>Slow requests</h2>
          <table>
            <thead><tr><th>Time</th><th class="number">Took</th><th>Method</th><th>Request</th><th class="number">Answer</th><th>Client</th></tr></thead>
            <tbody>
              ${this.slow.map(
                one => html`<tr><td>${time(one.start)}</td><td class="number">${one.millis} ms</td><td>${one.method.split('/')[1]}</td>
                  <td class="mono">${one.content}</td><td class="number">${size(one.responseBytes)}</td><td class="mono">${one.client}</td></tr>`,
              )}
            </tbody>
          </table>
        </div>`
      : '';
  }

  render() {
    return html`<h1>Performance</h1>
      ${this.notice()}
      ${this.empty ? html`<p class="quiet">The first values come ten seconds after the start of the member.</p>` : ''}
      <div class="plots">
        ${PLOTS.map(({title}) => html`<section class="panel"><h2>${title}</h2><div class="plot"></div></section>`)}
        ${this.ranking('Busiest prefixes', this.top?.prefixes)} ${this.ranking('Busiest clients', this.top?.users)}
      </div>
      ${this.slowRequests()}`;
  }
}

customElements.define('kvorum-performance', Performance);
