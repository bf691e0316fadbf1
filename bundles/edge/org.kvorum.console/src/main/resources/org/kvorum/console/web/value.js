// SPDX-License-Identifier: Apache-2.0
// Finds out what a value is, and gives the ways to read it. Nothing that a value contains is trusted.
import {exactly, indented, structure} from './json.js';
import {fields, guess, outline, part, text} from './protobuf.js';

const UNPACKED_MIB_MAX = 8;
const PREVIEW_LENGTH = 120;
/** Longer texts are not tried as YAML: its parser is slow. */
const YAML_LENGTH_MAX = 256 * 1024;

const KUBERNETES = 'k8s\0';
const GZIP = 'Compressed (gzip)';
const SIGNATURES = [
  ['\x1f\x8b\x08', GZIP],
  ['\x28\xb5\x2f\xfd', 'Compressed (zstd)'],
  ['\xd9\xd9\xf7', 'CBOR'],
];

const PRIVATE_KEY = /-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY|AGE-SECRET-KEY-|PuTTY-User-Key-File-/;
/** A Secret in a text that is not one whole object: a manifest in YAML, a list, or corrupt JSON. */
const SECRET_IN_TEXT = /\bkind"?: ?["']?Secret\b/;

/** The field numbers that lead to the state of an object. With them, a preview needs no descriptors. */
const STATES = new Map([
  ['Event', [3]], // reason
  ['Lease', [2, 1]], // spec.holderIdentity
  ['Namespace', [3, 1]], // status.phase, as the next ones
  ['PersistentVolume', [3, 1]],
  ['PersistentVolumeClaim', [3, 1]],
  ['Pod', [3, 1]],
]);

const lenient = new TextDecoder();
const loosely = bytes => lenient.decode(bytes);
const begins = (bytes, start) => [...start].every((character, at) => bytes[at] === character.charCodeAt(0));
const view = (name, text, language = 'text', editable = false) => ({name, text, language, editable});
const isName = (...names) => names.every(name => typeof name === 'string' && /^[\w./-]{1,253}$/.test(name));

/** Returns what a value is if its first bytes tell that it is not readable as it is, else undefined. */
function wrapping(bytes) {
  if (begins(bytes, 'k8s:enc:')) {
    const [, provider, key] = /^k8s:enc:(\w+):v\d+:([^:\p{C}]+):/u.exec(loosely(bytes.subarray(0, 300))) ?? [];
    const how = provider ? ` (${provider}, ${provider === 'kms' ? 'provider' : 'key'} ${key})` : '';
    return `Encrypted by Kubernetes${how}`;
  }
  return SIGNATURES.find(([start]) => begins(bytes, start))?.[1];
}

/** Returns the type of an object of Kubernetes, with its `message` if it is protobuf, else its `json`; or null. */
function kubernetesObject(bytes, json) {
  if (begins(bytes, KUBERNETES)) {
    const envelope = bytes.subarray(KUBERNETES.length);
    const [apiVersion, kind] = [1, 2].map(number => loosely(part(envelope, 1, number)));
    return isName(apiVersion, kind) ? {apiVersion, kind, message: part(envelope, 2)} : null;
  }
  return isName(json?.apiVersion, json?.kind) && json.metadata?.name
    ? {apiVersion: json.apiVersion, kind: json.kind, json}
    : null;
}

/** Returns what both the views and the preview need to know. It takes time in proportion to the length. */
function examine(bytes, key) {
  const words = text(bytes);
  const json = words === null ? null : structure(words);
  const object = kubernetesObject(bytes, json);
  const content = words ?? loosely(bytes);
  const secret =
    PRIVATE_KEY.test(content) ||
    (object
      ? object.kind === 'Secret' || (!object.message && loosely(key).includes('/secrets/'))
      : bytes.length > 0 && (loosely(key).includes('/secrets/') || SECRET_IN_TEXT.test(content)));
  return {words, json, object, secret, wrapped: wrapping(bytes)};
}

const isMessage = (bytes, words) => (words === null || bytes[0] < 32) && fields(bytes) !== null;

async function isYaml(words) {
  if (words.length > YAML_LENGTH_MAX || !/^(?:---|- |[\w"'./-]+:(?: |\r?$))/m.test(words) || !/\n./.test(words)) {
    return false;
  }
  const {isCollection, parseAllDocuments} = await import('yaml');
  try {
    const documents = parseAllDocuments(words, {uniqueKeys: false, prettyErrors: false});
    return documents.every(one => !one.errors.length) && documents.some(one => isCollection(one.contents));
  } catch {
    return false; // nested too deeply
  }
}

function hex(bytes) {
  const digits = Array.from({length: 256}, (_, byte) => byte.toString(16).padStart(2, '0'));
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const line = Array.from(bytes.subarray(at, at + 16));
    const letters = String.fromCharCode(...line.map(byte => (byte > 31 && byte < 127 ? byte : 0x2e)));
    const numbers = line.map(byte => digits[byte]).join(' ');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${numbers.padEnd(48)} ${letters}`);
  }
  return lines.join('\n');
}

/** The text is five times as long as the value and seldom wanted, so it is written at its first use. */
function hexView(bytes) {
  let written;
  return {
    ...view('Hex'),
    get text() {
      return (written ??= hex(bytes));
    },
  };
}

async function kubernetesViews({apiVersion, kind, message}, words) {
  const {decode, toYaml} = await import('./kubernetes.js');
  const object = message ? await decode(apiVersion, kind, message) : exactly(words);
  const [short, whole] = object ? toYaml(object) : [];
  return [short && view('YAML', short, 'yaml'), whole && view('With managedFields', whole, 'yaml')];
}

/** Returns the kind and the views of a value, without unpacking it. */
async function describe(bytes, {words, json, object, wrapped}) {
  const described = (kind, ...views) => ({kind, views: [...views, bytes.length && hexView(bytes)].filter(Boolean)});
  const exact = (name, language) => words !== null && view(name, words, language, true);
  if (wrapped) {
    return described(wrapped);
  }
  const pretty = json && indented(words);
  const asJson = json ? [pretty && view('JSON', pretty, 'json'), exact('Text', 'json')] : [];
  if (object) {
    const kind = `Kubernetes ${object.apiVersion} ${object.kind}`;
    return described(kind, ...(await kubernetesViews(object, words)), ...asJson);
  }
  if (json) {
    return described('JSON', ...asJson);
  }
  if (isMessage(bytes, words)) {
    return described('Protobuf', view('Protobuf', outline(guess(bytes))), exact('Text'));
  }
  if (words === null) {
    return described('Binary');
  }
  return (await isYaml(words))
    ? described('YAML', exact('YAML', 'yaml'))
    : described(words ? 'Text' : 'Empty', exact('Text'));
}

/** Unpacks gzip. Returns {content}, or {problem} with a sentence. */
async function unpack(bytes) {
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')).getReader();
  const chunks = [];
  let length = 0;
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      length += next.value.length;
      if (length > UNPACKED_MIB_MAX * 2 ** 20) {
        await reader.cancel();
        return {problem: `The content is not shown: it has more than ${UNPACKED_MIB_MAX} MiB.`};
      }
      chunks.push(next.value);
    }
  } catch {
    return {problem: 'The content is not shown: the compressed data is corrupt.'};
  }
  return {content: new Uint8Array(await new Blob(chunks).arrayBuffer())};
}

/**
 * Returns {kind, secret, views} for the value of a key. A view is {name, text, language, editable}, and the best is the
 * first. Only a view with the exact content is editable. Fails only if a library cannot be loaded.
 */
export async function views(bytes, key) {
  const facts = examine(bytes, key);
  const outer = {...(await describe(bytes, facts)), secret: facts.secret};
  if (facts.wrapped !== GZIP) {
    return outer;
  }
  const {content, problem} = await unpack(bytes);
  if (problem) {
    return {...outer, views: [...outer.views, view('Decompressed', problem)]};
  }
  const innerFacts = examine(content, key);
  const inner = await describe(content, innerFacts);
  inner.views.forEach(one => Object.assign(one, {name: `${one.name}, decompressed`, editable: false}));
  return {kind: GZIP, secret: facts.secret || innerFacts.secret, views: [...inner.views, ...outer.views]};
}

function summary({kind, message, json}, secret) {
  const name = message ? loosely(part(message, 1, 1)) : json.metadata.name;
  const path = STATES.get(kind);
  const state = message ? path && loosely(part(message, ...path)) : (json.status?.phase ?? json.spec?.holderIdentity);
  const known = value => value && typeof value === 'string';
  return `${kind}${known(name) ? ` ${name}` : ''}${known(state) && !secret ? ` · ${state}` : ''}`;
}

function oneLine(words) {
  const line = words.slice(0, 10 * PREVIEW_LENGTH).replace(/[\s\p{Cc}]+/gu, ' ').trim();
  const letters = [...line];
  const cut = letters.length > PREVIEW_LENGTH || words.length > 10 * PREVIEW_LENGTH;
  return cut ? `${letters.slice(0, PREVIEW_LENGTH).join('')}…` : line;
}

/** Returns one short line about a value, and never the content of a secret. It loads nothing, and does not fail. */
export async function preview(bytes, key) {
  const {words, object, secret, wrapped} = examine(bytes, key);
  if (wrapped) {
    return wrapped;
  }
  if (object) {
    return oneLine(summary(object, secret));
  }
  if (secret) {
    return 'Secret (hidden)';
  }
  if (isMessage(bytes, words)) {
    return 'Protobuf';
  }
  return words === null ? 'Binary' : oneLine(words) || (words ? 'Whitespace' : 'Empty');
}
