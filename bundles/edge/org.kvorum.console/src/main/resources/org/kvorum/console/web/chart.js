// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import uPlot from 'uplot';
import {Part, clock, measured, size, ticks, time} from './ui.js';

const HEIGHT = 168;
const UNITS = {
  rate: {format: value => `${measured(value)}/s`},
  millis: {format: value => `${measured(value)} ms`},
  percent: {format: value => `${measured(value)}%`},
  bytes: {format: size, base: 1024},
  count: {format: measured},
};
/** The steps of the time axis, in seconds. */
const STEPS = [60, 120, 300, 600, 900, 1800, 3600, 7200];

/** Returns the indexes of the values without a neighbour, to which no line leads. */
function isolated(plot, series) {
  const has = at => Number.isFinite(plot.data[series][at]);
  return [...plot.data[series].keys()].filter(at => has(at) && !has(at - 1) && !has(at + 1));
}

const styles = document.createElement('link');
styles.rel = 'stylesheet';
styles.href = import.meta.resolve('uplot').replace('uPlot.esm.js', 'uPlot.min.css');
document.head.append(styles);

/** Lines over time. The legend has the newest values, or those under the pointer. */
class Chart extends Part {
  static properties = {
    name: {},
    /** One of UNITS. */
    unit: {},
    /** The seconds that the axis covers. */
    span: {type: Number},
    /** `times` in milliseconds, and `series`, each with a `label`, a `color` (of CSS), `values`, and maybe a `dash`. */
    lines: {attribute: false},
    pointed: {state: true},
  };
  static follows = ['theme'];

  #plot;
  /** All that a plot cannot change once it exists. */
  #look;

  start() {
    const observer = new ResizeObserver(() => this.requestUpdate());
    observer.observe(this);
    this.signal.addEventListener('abort', () => {
      observer.disconnect();
      this.#plot?.destroy();
      this.#look = undefined;
    });
  }

  updated() {
    const place = this.querySelector('.plot');
    const color = property => getComputedStyle(this).getPropertyValue(property);
    const {times, series} = this.lines;
    const columns = [times.map(millis => millis / 1000), ...series.map(line => line.values)];
    const look = [place.clientWidth, this.span, color('--quiet'), ...series.map(line => line.color)].join();
    if (look !== this.#look && this.isConnected) {
      this.#plot?.destroy();
      this.#plot = new uPlot(this.options(place.clientWidth, color), columns, place);
    } else if (this.drawn !== this.lines) {
      this.#plot?.setData(columns);
    }
    this.#look = look;
    this.drawn = this.lines;
  }

  options(width, color) {
    const {format, base} = UNITS[this.unit];
    const top = max => ticks(this.unit === 'count' ? Math.max(4, max) : max, base).at(-1);
    const axis = {stroke: color('--quiet'), font: '11px Inter, sans-serif', ticks: {show: false}, gap: 6};
    return {
      width,
      height: HEIGHT,
      padding: [10, 16, 0, 0],
      legend: {show: false},
      cursor: {y: false, drag: {x: false}},
      hooks: {setCursor: [plot => (this.pointed = plot.cursor.idx ?? undefined)]},
      scales: {
        x: {range: (_, min, max) => [(max ?? Date.now() / 1000) - this.span, max ?? Date.now() / 1000]},
        y: {range: (_, min, max) => [0, top(max)]},
      },
      axes: [
        {...axis, size: 26, space: 64, incrs: STEPS, grid: {show: false},
          values: (_, seconds) => seconds.map(each => time(each * 1000).slice(11, 16))},
        {...axis, size: 64, grid: {stroke: color('--line'), width: 1},
          splits: (_, index, min, max) => ticks(max, base),
          values: (_, values) => values.map(value => (value ? format(value) : '0'))},
      ],
      series: [{}, ...this.lines.series.map(line => color(line.color)).map((stroke, at) => ({
        stroke,
        dash: this.lines.series[at].dash,
        width: 1.75,
        points: {show: false, filter: isolated, size: 5, fill: stroke},
      }))],
    };
  }

  render() {
    const {times, series} = this.lines;
    const at = this.pointed ?? times.length - 1;
    const shown = value => (value === null || value === undefined ? 'none' : UNITS[this.unit].format(value));
    return html`<section class="panel">
      <div class="head"><h2>${this.name}</h2><span class="quiet small">${times[at] ? clock(times[at]) : ''}</span></div>
      <div class="plot" role="img" aria-label="${this.name} over time"></div>
      <ul class="legend">
        ${series.map(
          line => html`<li><span class="dot" .style=${`color: var(${line.color})`}></span>
            ${line.label} <strong>${shown(line.values[at])}</strong></li>`,
        )}
        ${times.length ? '' : html`<li>The first values appear 30 seconds after startup.</li>`}
      </ul>
    </section>`;
  }
}

customElements.define('kvorum-chart', Chart);
