// SPDX-License-Identifier: Apache-2.0
// Keys in a file: one line of JSON for each, with the key and the value in base64.
import {decode, encode, member, prefixRange, successor} from './api.js';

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
  return text.split('\n').flatMap((line, index) => {
    try {
      const pair = line.trim() && JSON.parse(line);
      if (pair && !decode(pair.key).length) {
        throw new Error('the key is empty');
      }
      return pair ? [{key: pair.key, value: encode(decode(pair.value))}] : [];
    } catch (cause) {
      throw new Error(`Line ${index + 1} is not a key and a value in base64. Nothing was written.`, {cause});
    }
  });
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
        throw new Error(`${cause.message} The first ${index + 1 - success.length} keys are written.`, {cause});
      });
      success = [];
      bytes = 0;
    }
  }
}
