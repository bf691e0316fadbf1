// SPDX-License-Identifier: Apache-2.0
// Shows objects of Kubernetes as kubectl does. The descriptors give the names and types of the fields. The tables here
// add what only the Go types of Kubernetes say: how their JSON differs from their protobuf.
import {Document} from 'yaml';
import {encode} from './api.js';
import {exactly} from './json.js';
import {DELIMITED, VARINT, fields, guess, text} from './protobuf.js';

const DEPTH_MAX = 40;
const META = 'meta.v1.ObjectMeta';

const names = list => new Set(list.trim().split(/\s+/));

/** The fields whose own fields stand in their place. */
const INLINED = names(`
  deviceConfiguration ephemeralContainerCommon ingressRuleValue localObjectReference persistentVolumeSource
  Probe.handler ruleWithOperations RuleWithOperations.rule volumeSource
`);

/** The fields that have another name in JSON. */
const RENAMED = new Map([
  ['aPIGroup', 'apiGroup'],
  ['Expression', 'expression'],
  ['Name', 'name'],
  ['Webhooks', 'webhooks'],
]);

/**
 * Protobuf has many fields even if they were never set. For those named here, 0 and false mean just that. In all others
 * they are shown, because they may be a choice, such as `replicas: 0` or `runAsUser: 0`.
 */
const UNSET_IF_ZERO = names(`
  clusterScope currentReplicas fullyLabeledReplicas generation globalDefault healthCheckNodePort hostIPC hostNetwork
  hostPID hostPort initialDelaySeconds minReadySeconds nodePort numberAvailable numberUnavailable observedGeneration
  paused publishNotReadyAddresses readOnly readyReplicas signal stdin stdinOnce tty unavailableReplicas unschedulable
  updatedNumberScheduled updatedReplicas DeploymentStatus.availableReplicas DeploymentStatus.replicas Event.count
  JobStatus.active JobStatus.failed JobStatus.succeeded ReplicaSetStatus.availableReplicas ServiceBackendPort.number
`);

/** The fields in which an empty text is a choice. All other empty texts are left out. */
const SET_IF_EMPTY = names(`
  PersistentVolumeClaimSpec.storageClassName
`);

/** The messages that are a simple value in JSON. A function returns undefined if it cannot convert the fields. */
const SIMPLE = new Map([
  ['Time', message => time(message, false)],
  ['MicroTime', message => time(message, true)],
  ['Quantity', ({string}) => string],
  ['IntOrString', ({type, intVal, strVal}) => (type ? (strVal ?? '') : (intVal ?? 0n))],
  ['RawExtension', ({raw}) => embedded(raw)],
  ['FieldsV1', ({Raw}) => embedded(Raw)],
  ['ExtraValue', ({items}) => items ?? []],
]);

function time({seconds, nanos = 0n}, withMicroseconds) {
  if (seconds === undefined) {
    return nanos ? undefined : null;
  }
  const date = new Date(Number(seconds) * 1000);
  if (Number.isNaN(date.getTime()) || nanos < 0n || nanos > 999_999_999n) {
    return undefined;
  }
  const fraction = withMicroseconds ? `.${String(nanos / 1000n).padStart(6, '0')}` : '';
  return date.toISOString().replace('.000', fraction);
}

const embedded = base64 =>
  base64 ? (exactly(text(Uint8Array.from(atob(base64), letter => letter.charCodeAt(0))) ?? '') ?? undefined) : null;

/** The names of fields come from the value, so the objects have no prototype. */
const record = () => Object.create(null);

const utf8 = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});

function string(bytes) {
  try {
    return utf8.decode(bytes);
  } catch {
    return undefined;
  }
}

/** The wire type and the conversion of each type that is not a message. */
const SCALARS = new Map([
  ['bool', [VARINT, value => value !== 0n]],
  ['bytes', [DELIMITED, encode]],
  ['int32', [VARINT, value => BigInt.asIntN(64, value)]],
  ['int64', [VARINT, value => BigInt.asIntN(64, value)]],
  ['string', [DELIMITED, string]],
]);

/** Converts the result of `guess`. A number that is there several times has a list. */
function byNumber(guessed) {
  if (!Array.isArray(guessed)) {
    return guessed;
  }
  const lists = record();
  guessed.forEach(({number, value}) => (lists[`field ${number}`] ??= []).push(byNumber(value)));
  return Object.fromEntries(Object.entries(lists).map(([name, list]) => [name, list.length > 1 ? list : list[0]]));
}

const shortName = type => type.slice(type.lastIndexOf('.') + 1);

/** Turns messages into the objects that their JSON would give, with all integers as BigInt. */
class Decoder {
  /** The descriptors are {message: {field number: [name, type, 'list' or 'map' or nothing]}}. */
  constructor(descriptors) {
    this.descriptors = descriptors;
  }

  /** Returns the value of a field, or undefined if it is not of this type. */
  value(type, field, depth) {
    const [wireType, convert] = SCALARS.get(type) ?? [DELIMITED, bytes => this.nested(type, bytes, depth + 1)];
    return field.type === wireType ? convert(field.value) : undefined;
  }

  nested(type, bytes, depth) {
    const name = shortName(type);
    const object = this.descriptors[type] && this.message(name, this.descriptors[type], bytes, depth);
    const simple = object && SIMPLE.has(name) && !Object.keys(object).some(key => key.startsWith('field '));
    const converted = simple ? SIMPLE.get(name)(object) : undefined;
    return converted === undefined ? object : converted;
  }

  /** Returns the key and the value of an entry of a map, or undefined. */
  entry(type, field, depth) {
    const parts = field.type === DELIMITED ? fields(field.value) : null;
    if (parts?.[0]?.number !== 1 || parts.length > 2 || (parts[1] && parts[1].number !== 2)) {
      return undefined;
    }
    const entry = [this.value('string', parts[0], depth), parts[1] ? this.value(type, parts[1], depth) : null];
    return entry.includes(undefined) ? undefined : entry;
  }

  /** Returns a message, or undefined. A field that is not known, or does not fit its type, is named by its number. */
  message(owner, descriptor, bytes, depth) {
    const found = depth < DEPTH_MAX ? fields(bytes) : null;
    if (!found) {
      return undefined;
    }
    const object = record();
    const unknown = [];
    for (const field of found) {
      const [name, type, shape] = descriptor[field.number] ?? [];
      const value = name && (shape === 'map' ? this.entry(type, field, depth) : this.value(type, field, depth));
      if (value === undefined) {
        unknown.push({number: field.number, value: guess(field.value)});
      } else {
        place(object, owner, name, shape, value);
      }
    }
    return Object.assign(object, byNumber(unknown));
  }
}

function place(object, owner, name, shape, value) {
  const isIn = table => table.has(name) || table.has(`${owner}.${name}`);
  const shown = RENAMED.get(name) ?? name;
  const unset =
    value === null || (value === '' ? !isIn(SET_IF_EMPTY) : (value === 0n || value === false) && isIn(UNSET_IF_ZERO));
  if (shape === 'map') {
    (object[shown] ??= record())[value[0]] = value[1];
  } else if (shape === 'list') {
    (object[shown] ??= []).push(value);
  } else if (isIn(INLINED)) {
    // a field of the inner message that is known only by its number keeps the name of its place
    Object.entries(value).forEach(([key, inner]) => (object[key.replace(/^field /, `${name} $&`)] = inner));
  } else if (!unset) {
    object[shown] = value;
  }
}

let loading;

async function load() {
  const response = await fetch(new URL('kubernetes.json', import.meta.url));
  if (!response.ok) {
    throw new Error(`The descriptors of Kubernetes cannot be loaded: status ${response.status}.`);
  }
  return response.json();
}

/** Returns the object in a message of protobuf, or null if the message is corrupt. */
export async function decode(apiVersion, kind, message) {
  loading ??= load().catch(failure => {
    loading = undefined;
    throw failure;
  });
  const descriptors = await loading;
  const [version, group = 'core'] = apiVersion.split('/').reverse();
  const directory = group === 'internal.apiserver.k8s.io' ? 'apiserverinternal' : group.split('.')[0];
  // of a kind that is newer than the descriptors, the metadata can still be read
  const descriptor = descriptors[`${directory}.${version}.${kind}`] ?? {1: ['metadata', META]};
  const object = new Decoder(descriptors).message(kind, descriptor, message, 0);
  return object ? Object.assign(object, {apiVersion, kind}) : null;
}

function write(object, comment) {
  // Kubernetes reads YAML 1.1, in which more texts need quotes
  const document = new Document(object, {compat: 'yaml-1.1', sortMapEntries: true, aliasDuplicateObjects: false});
  document.commentBefore = comment;
  return document.toString({indentSeq: false, lineWidth: 0}).replace(/^(#.*\n)\n/, '$1');
}

/** Returns an object as YAML without its managed fields, and, if it has any, also with them. */
export function toYaml(object) {
  const {managedFields, ...metadata} = object.metadata ?? {};
  return managedFields
    ? [write({...object, metadata}, ' metadata.managedFields is omitted'), write(object)]
    : [write(object)];
}
