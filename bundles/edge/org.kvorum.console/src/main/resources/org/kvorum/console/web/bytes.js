// SPDX-License-Identifier: Apache-2.0
// Byte strings: in base64 for the member, and as text for people.

const utf8 = new TextEncoder();
const strict = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});

/** Decodes base64, also in the form for URLs. */
export function decode(text = '') {
  const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < bytes.length; at++) {
    bytes[at] = binary.charCodeAt(at);
  }
  return bytes;
}

/** Encodes bytes, or a text in UTF-8, as base64. */
export function encode(value) {
  const bytes = typeof value === 'string' ? utf8.encode(value) : value;
  let binary = '';
  for (let at = 0; at < bytes.length; at += 0x8000) {
    binary += String.fromCharCode(...bytes.subarray(at, at + 0x8000));
  }
  return btoa(binary);
}

/** Encodes for a URL. */
export const encodeForUrl = value => encode(value).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');

const escape = byte => `\\x${byte.toString(16).padStart(2, '0')}`;
const escapeAll = text => [...utf8.encode(text)].map(escape).join('');
/** A backslash that would begin an escape sequence, and characters that cannot be seen. */
const AMBIGUOUS = /\\(?=x[0-9a-fA-F]{2})|[\p{Cc}\p{Cf}]/gu;

/** Returns bytes as text; those that are not text as \x00. `read` gives the same bytes back. */
export function show(bytes) {
  try {
    return strict.decode(bytes).replace(AMBIGUOUS, escapeAll);
  } catch {
    const plain = byte => byte > 31 && byte < 127 && byte !== 92;
    return [...bytes].map(byte => (plain(byte) ? String.fromCharCode(byte) : escape(byte))).join('');
  }
}

/** Reads a key that a person has typed: text, and bytes as \x00. */
export function read(text) {
  const parts = text.split(/\\x([0-9a-fA-F]{2})/);
  return Uint8Array.from(parts.flatMap((part, index) => (index % 2 ? [parseInt(part, 16)] : [...utf8.encode(part)])));
}

/** Returns the name of a key in base64. */
export const nameOf = key => show(decode(key));

/** Orders byte strings as etcd does. */
export function compare(left, right) {
  const at = left.findIndex((byte, index) => byte !== right[index]);
  return at < 0 || at >= right.length ? left.length - right.length : left[at] - right[at];
}

export const startsWith = (bytes, prefix) => compare(bytes.subarray(0, prefix.length), prefix) === 0;

/** Returns the first key after a key. */
export const successor = key => Uint8Array.from([...key, 0]);

/** Returns the first key after all keys with a prefix; one zero if there is none. */
export function prefixEnd(prefix) {
  const end = prefix.slice(0, prefix.findLastIndex(byte => byte < 255) + 1);
  if (!end.length) {
    return new Uint8Array(1);
  }
  end[end.length - 1]++;
  return end;
}

/** Returns the fields of a request for all keys with a prefix. */
export const prefixRange = prefix => ({
  key: encode(prefix.length ? prefix : new Uint8Array(1)),
  range_end: encode(prefixEnd(prefix)),
});

/** Converts an id from hexadecimal, as people see it, to decimal, as the gateway needs it. */
export const decimal = hex => BigInt(`0x${hex}`).toString();

/** The same for the id of a lease, which has a sign. */
export const leaseId = hex => BigInt.asIntN(64, BigInt(`0x${hex}`)).toString();

export const hexadecimal = id => BigInt.asUintN(64, BigInt(id)).toString(16);
