// SPDX-License-Identifier: Apache-2.0
// Numbers and times, as people read them. Times are in milliseconds since 1970, and shown in the browser's time zone.

const whole = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const rough = new Intl.NumberFormat('en', {maximumSignificantDigits: 2});

export const number = value => whole.format(value);

/** Returns a measured value with few digits: 0.42, 7.5, 1,234. */
export const measured = value => (value < 10 ? rough : whole).format(value);

/** Returns "1 key" or "2 keys". */
export const count = (value, one, many = `${one}s`) => `${number(value)} ${Number(value) === 1 ? one : many}`;

export function size(bytes) {
  let value = Number(bytes);
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  while (value >= 1024 && units.length > 1) {
    value /= 1024;
    units.shift();
  }
  return `${measured(value)} ${units[0]}`;
}

const UNITS = [['year', 365 * 86400], ['day', 86400], ['hour', 3600], ['minute', 60]];

/** Returns seconds in the largest unit of which they are at least two. */
export function duration(seconds) {
  const [unit, length] = UNITS.find(([, each]) => seconds >= 2 * each) ?? ['second', 1];
  return count(Math.floor(Math.max(0, seconds) / length), unit);
}

export const ago = (millis, now) => (now - millis < 2000 ? 'just now' : `${duration((now - millis) / 1000)} ago`);

/** Returns a time as 2027-01-31 17:05:09. */
export function time(millis) {
  const local = millis - 60_000 * new Date(millis).getTimezoneOffset();
  return new Date(local).toISOString().slice(0, 19).replace('T', ' ');
}

/** The same, without the date if it is today. */
export const clock = millis => time(millis).replace(time(Date.now()).slice(0, 11), '');

export const capital = text => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns round ticks from zero to at least a value. With the base 1024, they are round in KiB, MiB and so on. */
export function ticks(max, base = 10) {
  const least = (max > 0 ? max : 1) / 4;
  const unit = base ** Math.floor(Math.log(least) / Math.log(base));
  const step = unit * [1, 2, 5, 10, 20, 50, 100, 200, 500, base].find(factor => factor * unit >= least);
  return Array.from({length: Math.ceil((4 * least) / step) + 1}, (_, index) => index * step);
}
