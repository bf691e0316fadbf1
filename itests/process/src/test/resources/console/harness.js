// SPDX-License-Identifier: Apache-2.0
// ConsoleValuesTest runs this before each file of tests, as the body of one function in the console's page.
const [suite, samples] = arguments;

(window.tests ??= {})[suite] = {};

/** Adds a test. Its body gets the module, and it passes if it does not throw. */
function test(name, body) {
  window.tests[suite][name] = () =>
    load(suite).then(body).then(() => '', failure => failure.stack ?? String(failure));
}

const load = module => import(`${location.origin}/console/${module}.js`);

/** Writes a value so that equal values give equal texts. */
const canonical = value =>
  JSON.stringify(value, (name, inner) => {
    if (inner?.constructor === Object) {
      return Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)));
    }
    return typeof inner === 'bigint' ? `${inner}n` : inner;
  });

function check(condition, message) {
  if (!condition) {
    throw new Error(String(message).slice(0, 20_000));
  }
}

function equal(actual, expected, where = '') {
  const [is, wanted] = [actual, expected].map(canonical);
  check(is === wanted, `${where}\nexpected ${wanted}\nbut was  ${is}`);
}

const contains = (text, part) => check(text.includes(part), `no ${JSON.stringify(part)} in\n${text}`);
const lacks = (text, part) => check(!text.includes(part), `${JSON.stringify(part)} in\n${text}`);

/** Joins texts, arrays of bytes and single bytes. */
function bytes(...parts) {
  const array = part => (typeof part === 'string' ? new TextEncoder().encode(part) : part);
  const arrays = parts.map(part => (typeof part === 'number' ? [part] : array(part)));
  const joined = new Uint8Array(arrays.reduce((sum, one) => sum + one.length, 0));
  arrays.reduce((at, one) => (joined.set(one, at), at + one.length), 0);
  return joined;
}

const varint = value => (value < 128n ? [Number(value)] : [Number(value & 127n) | 128, ...varint(value >> 7n)]);

/** Returns a field of protobuf: a varint for a BigInt, else the joined parts with their length. */
function field(number, ...parts) {
  if (typeof parts[0] === 'bigint') {
    return bytes(varint(BigInt(number * 8)), varint(BigInt.asUintN(64, parts[0])));
  }
  const content = bytes(...parts);
  return bytes(varint(BigInt(number * 8 + 2)), varint(BigInt(content.length)), content);
}

/** Returns an object as Kubernetes stores it. */
const stored = (apiVersion, kind, ...fields) =>
  bytes('k8s\0', field(1, field(1, apiVersion), field(2, kind)), field(2, ...fields));

/** Returns a source of integers below a bound, which gives the same ones in each run. */
function randomness(seed = 1) {
  return bound => (seed = (seed * 48271) % 2147483647) % bound;
}

/** Objects as a real API server has stored them, each with the JSON that it has served. */
const SAMPLES = samples.trim().split('\n').map(JSON.parse).map(({key, value, json}) => ({
  name: key,
  key: bytes(key),
  value: Uint8Array.from(atob(value), letter => letter.charCodeAt(0)),
  json,
}));

const sample = part => SAMPLES.find(({name}) => name.includes(part));
