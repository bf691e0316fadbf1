// SPDX-License-Identifier: Apache-2.0
// Keys in a file: one line of JSON for each, with the key and the value in base64.
import {data, decode, encode, encodeForUrl, member, nameOf, prefixRange, successor} from './api.js';
import {Changed, count} from './ui.js';

const PAGE = 500;
const KEYS_PER_REQUEST = 100;
const BYTES_PER_REQUEST = 500_000;

/** Yields all pairs with a prefix, in pages. */
async function* below(prefix, signal) {
  const request = {...prefixRange(prefix), limit: PAGE};
  for (let more = true; more; ) {
    const {header, kvs = [], more: cut} = await member('kv/range', request, signal);
    yield kvs;
    request.revision ??= header.revision;
    request.key = encode(successor(decode(kvs.at(-1)?.key)));
    more = cut;
  }
}

/** Reads at most KEYS_PER_REQUEST keys. Returns the `revision`, and for each key its pair or undefined. */
async function readEach(keys, options, signal) {
  const success = keys.map(key => ({request_range: {key, ...options}}));
  const {header, responses = []} = await member('kv/txn', {success}, signal);
  return {revision: header.revision, pairs: responses.map(response => response.response_range.kvs?.[0])};
}

/** Yields those of the pairs with a prefix that have a text in their key, in pages. */
async function* matching(prefix, text, signal) {
  const request = {prefix: encodeForUrl(prefix), text: encodeForUrl(text)};
  let revision;
  do {
    const {entries, next} = await data('search', request, signal);
    const found = await readEach(entries.map(({key}) => encode(decode(key))), {revision}, signal);
    yield found.pairs.filter(Boolean);
    revision ??= found.revision;
    request.after = next;
  } while (request.after);
}

/** Returns the lines of the keys with a prefix, and perhaps with a text, at one revision. Reports their number. */
export async function exportKeys(prefix, text, signal, report) {
  const lines = [];
  for await (const pairs of text.length ? matching(prefix, text, signal) : below(prefix, signal)) {
    lines.push(...pairs.map(({key, value = ''}) => `${JSON.stringify({key, value})}\n`));
    report(lines.length);
  }
  return lines;
}

/** Returns the pairs of a file. Fails if any line is not one, so that nothing of such a file is written. */
export function pairsOf(text) {
  const pairs = new Map();
  for (const [index, line] of text.split('\n').entries()) {
    if (!line.trim()) {
      continue;
    }
    const pair = pairOf(line.trim());
    if (!pair || pairs.has(pair.key)) {
      const problem = pair ? `repeats the key ${nameOf(pair.key)}` : 'is not a "key" and a "value" in base64';
      throw new Error(`Line ${index + 1} ${problem}. Nothing was written.`);
    }
    pairs.set(pair.key, pair);
  }
  if (!pairs.size) {
    throw new Error('The file has no keys.');
  }
  return [...pairs.values()];
}

/** Returns base64 in its standard form. A browser would also decode much plain text, by dropping spaces and bits. */
function standard(text) {
  const bytes = decode(text);
  if (encodeForUrl(bytes) !== text.replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '')) {
    throw new SyntaxError('not base64');
  }
  return encode(bytes);
}

/** Returns null if the line is not a pair. A missing value is not an empty one: that would erase the stored value. */
function pairOf(line) {
  try {
    const {key, value} = JSON.parse(line);
    const whole = typeof key === 'string' && typeof value === 'string' && key;
    return whole ? {key: standard(key), value: standard(value)} : null;
  } catch {
    return null; // not JSON, or not base64
  }
}

/** Yields the indexes at which each request begins and ends. */
function* requests(pairs) {
  for (let from = 0, to = 0, bytes = 0; to < pairs.length; ) {
    const length = pair => 2 * pair.key.length + pair.value.length;
    bytes += length(pairs[to++]);
    if (to === pairs.length || to - from === KEYS_PER_REQUEST || bytes + length(pairs[to]) > BYTES_PER_REQUEST) {
      yield [from, to];
      [from, bytes] = [to, 0];
    }
  }
}

/** Returns the revision that the key of each pair has now; 0 if it does not exist. */
export async function revisionsOf(pairs, signal) {
  const revisions = [];
  for (const [from, to] of requests(pairs)) {
    const found = await readEach(pairs.slice(from, to).map(pair => pair.key), {keys_only: true}, signal);
    revisions.push(...found.pairs.map(pair => pair?.mod_revision ?? 0));
  }
  return revisions;
}

/** Writes pairs, many in one request, and reports their number. With revisions, stops at a key that has another one. */
export async function importKeys(pairs, revisions, report) {
  for (const [from, to] of requests(pairs)) {
    const part = pairs.slice(from, to);
    const unchanged = ({key}, at) => ({key, target: 'MOD', result: 'EQUAL', mod_revision: revisions[from + at]});
    const request = {compare: revisions && part.map(unchanged), success: part.map(pair => ({request_put: pair}))};
    try {
      if (!(await member('kv/txn', request)).succeeded) {
        throw new Changed('Another client has changed a key in the meantime.');
      }
    } catch (failure) {
      failure.message += ` The import stopped at ${nameOf(part[0].key)}, after ${count(from, 'key')}.`;
      throw failure;
    }
    report(to);
  }
}
