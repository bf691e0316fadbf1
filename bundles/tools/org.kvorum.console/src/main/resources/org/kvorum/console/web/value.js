// SPDX-License-Identifier: Apache-2.0
// Ways to read a value: as text, JSON, fields of protobuf, an object of Kubernetes, or bytes.
import {show} from './api.js';

const KUBERNETES = [0x6b, 0x38, 0x73, 0];
const DEPTH_MAX = 12;

function text(bytes) {
  try {
    const decoded = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes);
    return /[\u0000-\u0008\u000e-\u001f]/.test(decoded) ? null : decoded;
  } catch {
    return null;
  }
}

/** Returns the fields of a message as [number, type, value], or null if the bytes are not one. */
function fields(bytes) {
  const found = [];
  let at = 0;
  const varint = () => {
    let value = 0n;
    for (let shift = 0n; at < bytes.length && shift < 70n; shift += 7n) {
      const byte = bytes[at++];
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) {
        return value;
      }
    }
    return null;
  };
  while (at < bytes.length) {
    const tag = varint();
    if (tag === null || tag >> 3n === 0n || tag > 0xffffffffn) {
      return null;
    }
    const type = Number(tag & 7n);
    let value;
    if (type === 0) {
      value = varint();
    } else if (type === 1 || type === 5 || type === 2) {
      const length = type === 1 ? 8n : type === 5 ? 4n : varint();
      if (length === null || length > BigInt(bytes.length - at)) {
        return null;
      }
      value = bytes.subarray(at, at + Number(length));
      at += Number(length);
    } else {
      return null;
    }
    if (value === null) {
      return null;
    }
    found.push([Number(tag >> 3n), type, value]);
  }
  return found;
}

const little = bytes => bytes.reduceRight((sum, byte) => sum * 256n + BigInt(byte), 0n);

/** Writes the fields of a message, each in a line, with messages inside of it further to the right. */
function outline(message, indent = '') {
  return message
    .map(([number, type, value]) => {
      if (type === 0) {
        return `${indent}${number}: ${value}`;
      }
      if (type !== 2) {
        return `${indent}${number}: ${little(value)}`;
      }
      const words = text(value);
      if (words !== null && (words === '' || /[A-Za-z0-9]/.test(words[0]) || words.length > 3)) {
        return `${indent}${number}: ${JSON.stringify(words)}`;
      }
      const inside = indent.length < 2 * DEPTH_MAX ? fields(value) : null;
      return inside?.length
        ? `${indent}${number} {\n${outline(inside, `${indent}  `)}\n${indent}}`
        : `${indent}${number}: "${show(value)}"`;
    })
    .join('\n');
}

/** Returns an object of Kubernetes: an envelope with its type, and the object as a message. */
function kubernetes(bytes) {
  if (!KUBERNETES.every((byte, index) => bytes[index] === byte)) {
    return null;
  }
  const envelope = fields(bytes.subarray(KUBERNETES.length));
  const part = (message, wanted) => message?.find(([number]) => number === wanted)?.[2] ?? new Uint8Array();
  const type = fields(part(envelope, 1));
  const object = fields(part(envelope, 2));
  return object && `# ${show(part(type, 1))} ${show(part(type, 2))}\n${outline(object)}`;
}

function json(bytes) {
  const words = text(bytes);
  if (!words || !/^\s*[[{]/.test(words)) {
    return null;
  }
  try {
    JSON.parse(words);
  } catch {
    return null;
  }
  return indent(words);
}

/** Writes each element of a JSON text in a line. Numbers stay as they are: JavaScript would round long ones. */
function indent(json) {
  let depth = 0;
  const line = () => `\n${'  '.repeat(depth)}`;
  return json
    .match(/"(?:[^"\\]|\\.)*"|[[\]{}:,]|[^\s[\]{}:,"]+/g)
    .map((token, at, all) => {
      if (token === '{' || token === '[') {
        depth++;
        return all[at + 1] === '}' || all[at + 1] === ']' ? token : token + line();
      }
      if (token === '}' || token === ']') {
        depth--;
        return all[at - 1] === '{' || all[at - 1] === '[' ? token : line() + token;
      }
      return token === ',' ? token + line() : token === ':' ? ': ' : token;
    })
    .join('');
}

function hex(bytes) {
  const lines = [];
  for (let at = 0; at < Math.min(bytes.length, 65536); at += 16) {
    const line = [...bytes.subarray(at, at + 16)];
    const digits = line.map(byte => byte.toString(16).padStart(2, '0')).join(' ');
    const letters = line.map(byte => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${digits.padEnd(48)} ${letters}`);
  }
  return lines.join('\n');
}

/** Returns all ways to show a value, the best one first: pairs of a name and a text. */
export function views(bytes) {
  const words = text(bytes);
  // the first byte of a message is a control character, unless it begins with a high field number
  const message = bytes.length && (words === null || bytes[0] < 32) ? fields(bytes) : null;
  return [
    ['Kubernetes', kubernetes(bytes)],
    ['JSON', json(bytes)],
    ['Protobuf', message && outline(message)],
    ['Text', words],
    ['Hex', hex(bytes)],
  ].filter(([, shown]) => shown !== null);
}

/** Returns the beginning of a value in one line. */
export function preview(bytes, length = 200) {
  const start = bytes.subarray(0, 4 * length);
  const words = text(start) ?? show(start);
  return words.length > length || bytes.length > start.length ? `${words.slice(0, length)}…` : words;
}

/** Compares two texts by lines. Returns rows with the old and the new line; null where there is none. */
export function differences(before, after) {
  const old = before.split('\n').slice(0, 1500);
  const now = after.split('\n').slice(0, 1500);
  const common = Array.from({length: old.length + 1}, () => new Uint16Array(now.length + 1));
  for (let i = old.length - 1; i >= 0; i--) {
    for (let j = now.length - 1; j >= 0; j--) {
      common[i][j] = old[i] === now[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  const rows = [];
  let i = 0;
  let j = 0;
  while (i < old.length || j < now.length) {
    if (i < old.length && j < now.length && old[i] === now[j]) {
      rows.push([old[i++], now[j++]]);
    } else if (j === now.length || (i < old.length && common[i + 1][j] >= common[i][j + 1])) {
      rows.push([old[i++], null]);
    } else {
      rows.push([null, now[j++]]);
    }
  }
  return rows;
}
