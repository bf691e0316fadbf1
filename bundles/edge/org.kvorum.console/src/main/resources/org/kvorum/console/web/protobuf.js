// SPDX-License-Identifier: Apache-2.0
// Reads the wire format of protobuf, without a schema.

export const VARINT = 0;
export const DELIMITED = 2;

/** The lengths of the wire types that have a fixed one. */
const FIXED = {1: 8, 5: 4};
const NUMBER_MAX = 2 ** 29 - 1;
const DEPTH_MAX = 12;

const utf8 = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});

/** Returns bytes as text, or null if they are not UTF-8 or have control characters other than white space. */
export function text(bytes) {
  try {
    const decoded = utf8.decode(bytes);
    return /[\u0000-\u0008\u000e-\u001f]/.test(decoded) ? null : decoded;
  } catch {
    return null;
  }
}

/**
 * Returns the fields of a message as {number, type, value}, or null if the bytes are not a message. A value is bytes if
 * the type is DELIMITED, else a BigInt without a sign.
 */
export function fields(bytes) {
  const found = [];
  let at = 0;
  const varint = () => {
    let value = 0n;
    for (let shift = 0n; at < bytes.length && shift < 70n; shift += 7n) {
      const byte = bytes[at++];
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) {
        return value >> 64n ? null : value;
      }
    }
    return null;
  };
  const take = length => (length <= bytes.length - at ? bytes.subarray(at, (at += length)) : null);
  while (at < bytes.length) {
    const tag = Number(varint() ?? 0);
    const number = Math.floor(tag / 8);
    const type = tag % 8;
    let value;
    if (type === VARINT) {
      value = varint();
    } else if (type === DELIMITED) {
      value = take(Number(varint() ?? Infinity));
    } else {
      value = take(FIXED[type] ?? Infinity)?.reduceRight((sum, byte) => sum * 256n + BigInt(byte), 0n) ?? null;
    }
    if (value === null || number < 1 || number > NUMBER_MAX) {
      return null;
    }
    found.push({number, type, value});
  }
  return found;
}

/** Follows field numbers through nested messages. Returns the bytes at the end; none if a field is missing. */
export function part(bytes, ...numbers) {
  const inside = (message, wanted) =>
    fields(message)?.findLast(({number, type}) => number === wanted && type === DELIMITED)?.value ?? new Uint8Array();
  return numbers.reduce(inside, bytes);
}

/** Guesses what the value of a field is. Returns a BigInt, a text, or fields whose values are guessed as well. */
export function guess(value, depth = 0) {
  if (typeof value === 'bigint') {
    return value;
  }
  const words = text(value);
  // a message with a text in its first field begins with a line feed, and may be a text by chance
  const message = depth < DEPTH_MAX && (words === null || value[0] < 32) ? fields(value) : null;
  if (message) {
    return message.map(field => ({number: field.number, value: guess(field.value, depth + 1)}));
  }
  return words ?? `0x${Array.from(value, byte => byte.toString(16).padStart(2, '0')).join('')}`;
}

/** Writes the result of `guess` for a message: a line for each field, and inner messages further to the right. */
export function outline(message, indent = '') {
  const line = ({number, value}) =>
    Array.isArray(value)
      ? `${indent}${number} {\n${outline(value, `${indent}  `)}\n${indent}}`
      : `${indent}${number}: ${typeof value === 'string' ? JSON.stringify(value) : value}`;
  return message.map(line).join('\n');
}
