// SPDX-License-Identifier: Apache-2.0
// Keys in a file: one line of JSON for each, with the key and the value in base64.
import {decode, encode, member, nameOf, prefixRange, successor} from './api.js';
import {count} from './format.js';

const PAGE = 500;
const PUTS_PER_REQUEST = 100;
const BYTES_PER_REQUEST = 500_000;

/** Returns the lines of all keys with a prefix, at one revision. */
export async function exportKeys(prefix, signal) {
  const request = {...prefixRange(prefix), limit: PAGE};
  const lines = [];
  for (let more = true; more; ) {
    const {header, kvs = [], more: cut} = await member('kv/range', request, signal);
    lines.push(...kvs.map(({key, value = ''}) => `${JSON.stringify({key, value})}\n`));
    request.revision ??= header.revision;
    request.key = encode(successor(decode(kvs.at(-1)?.key)));
    more = cut;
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
    const pair = pairOf(line);
    if (!pair || pairs.has(pair.key)) {
      const problem = pair ? `repeats the key ${nameOf(pair.key)}` : 'is not a "key" and a "value" in base64';
      throw new Error(`Line ${index + 1} ${problem}. Nothing was written.`);
    }
    pairs.set(pair.key, pair);
  }
  return [...pairs.values()];
}

/** Returns null if the line is not a pair. A missing value is not an empty one: that would erase the stored value. */
function pairOf(line) {
  try {
    const {key, value} = JSON.parse(line);
    const whole = typeof key === 'string' && typeof value === 'string' && decode(key).length;
    return whole ? {key: encode(decode(key)), value: encode(decode(value))} : null;
  } catch {
    return null; // not JSON, or not base64
  }
}

/** Writes pairs, many in one request. */
export async function importKeys(pairs) {
  let success = [];
  let bytes = 0;
  for (const [index, pair] of pairs.entries()) {
    success.push({request_put: pair});
    bytes += pair.value.length;
    const next = pairs[index + 1];
    if (!next || success.length === PUTS_PER_REQUEST || bytes + next.value.length > BYTES_PER_REQUEST) {
      await member('kv/txn', {success}).catch(cause => {
        const written = count(index + 1 - success.length, 'key');
        const first = nameOf(success[0].request_put.key);
        throw new Error(`${cause.message} The import stopped at ${first}, after ${written}.`, {cause});
      });
      success = [];
      bytes = 0;
    }
  }
}
