// SPDX-License-Identifier: Apache-2.0
// The measurements of all members, joined by their times.
import {data} from './api.js';
import {changes, state} from './state.js';

const INTERVAL = 10_000;
const COLORS = 7;
const KINDS = ['transactions', 'ranges', 'puts', 'deletes'];

/** How often a page asks for new samples, in milliseconds. */
export const RENEWAL = 4000;

/** The colour of a member is the same in all charts, because the members are in the order of their names. */
export const colorAt = index => `--series-${index % COLORS}`;

/** A request over a broken link would delay all charts until its timeout. */
const isCutOff = id =>
  state.health?.links.some(({members, quality}) =>
    ['down', 'drops-large'].includes(quality) && members.includes(id) && members.includes(state.cluster?.self));

/** Reads the new samples of all members, and returns those of the last seconds. */
export async function readSamples(seconds, signal) {
  // By member ID: `samples` by time, the `latest` time, whether it is `reachable`, and its `top` lists.
  const known = state.samples;
  while (!state.cluster) {
    await new Promise(resolve => changes.addEventListener('cluster', resolve, {once: true}));
  }
  const members = state.cluster.members.map((one, index) => ({...one, color: colorAt(index)})).filter(one => one.name);
  for (const {id} of members) {
    const own = known.get(id) ?? {samples: new Map()};
    if (own.reachable === false && isCutOff(id)) {
      continue;
    }
    const {reachable, times = [], values, top} = await data('history', {member: id, after: own.latest}, signal);
    times.forEach((time, at) =>
      own.samples.set(time, Object.fromEntries(Object.entries(values).map(([name, all]) => [name, all[at]]))),
    );
    known.set(id, {...own, reachable, top, latest: times.at(-1) ?? own.latest});
  }
  return new Samples(members.map(one => ({...one, ...known.get(one.id)})), seconds);
}

class Samples {
  constructor(members, seconds) {
    this.members = members;
    // A sum must not dip at its end because one member has measured slightly later than the others.
    const ends = members.filter(one => one.reachable && one.latest).map(one => one.latest);
    const end = Math.max(Math.min(...ends), Math.max(...ends) - INTERVAL);
    const length = ends.length ? (seconds * 1000) / INTERVAL + 1 : 0;
    this.times = Array.from({length}, (_, index) => end - (length - 1 - index) * INTERVAL);
  }

  /** Returns for each time the sum over some members and series; null where none has a value. */
  #sums(members, names) {
    return this.times.map(time => {
      const values = members.flatMap(one => names.map(name => one.samples.get(time)?.[name]));
      const measured = values.filter(Number.isFinite);
      return measured.length ? measured.reduce((sum, value) => sum + value) : null;
    });
  }

  /** Returns a line for each member, with the sum of some series. */
  byMember(names = KINDS) {
    const line = one => ({label: one.name, color: one.color, values: this.#sums([one], names)});
    return {times: this.times, series: this.members.map(line)};
  }

  /** Returns a line for each kind of request, and one for those that failed, with the sum of all members. */
  byKind() {
    const line = (label, at) => ({label, color: colorAt(COLORS - 1 - at), values: this.#sums(this.members, [label])});
    return {times: this.times, series: [...KINDS.map(line), {...line('failed', 0), color: '--bad-mark', dash: [5, 3]}]};
  }

  /** Returns the busiest `prefixes` or `users` of all members, as pairs of a name and a rate. */
  busiest(list) {
    const rows = Map.groupBy(this.members.flatMap(one => one.top?.[list] ?? []), row => row.name);
    return [...rows]
      .map(([name, same]) => [name, same.reduce((sum, row) => sum + row.rate, 0)])
      .sort(([, left], [, right]) => right - left)
      .slice(0, 10);
  }
}
