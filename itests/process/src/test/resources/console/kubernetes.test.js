// SPDX-License-Identifier: Apache-2.0
const shown = async value => (await (await load('value')).views(value, bytes('/registry/a'))).views;
const yamlOf = async value => (await shown(value))[0].text;

/** Reads YAML or JSON as Kubernetes does. Null and empty texts are left out, as they are in the console. */
async function read(text) {
  const {parse} = await import('yaml');
  const dropEmpty = (name, value) => (value === null || (value === '' && !/^\d+$/.test(name)) ? undefined : value);
  return parse(text, dropEmpty, {version: '1.1', intAsBigInt: true});
}

test('objects are what the API server has served', async () => {
  for (const {name, value, json} of SAMPLES.filter(one => one.json)) {
    const [short, second] = await shown(value);
    const expected = await read(json);
    // the API server adds these when it reads an object
    delete expected.metadata.resourceVersion;
    for (const claim of expected.spec?.volumeClaimTemplates ?? []) {
      delete claim.apiVersion;
      delete claim.kind;
    }
    if (expected.metadata.managedFields) {
      equal(await read(second.text), expected, name);
      contains(short.text, '# metadata.managedFields is omitted\napiVersion:');
      delete expected.metadata.managedFields;
    }
    equal(await read(short.text), expected, name);
  }
});

test('the layout is that of kubectl', async () => {
  const metadata = field(1, field(1, 'web'), field(2, ''), field(7, 0n), field(8, field(1, 1767225600n), field(2, 0n)));
  const port = field(1, field(3, 80n), field(4, field(1, 1n), field(2, 0n), field(3, 'on')), field(5, 0n));
  equal((await yamlOf(stored('v1', 'Service', metadata, field(2, port), field(3)))).split('\n'), [
    'apiVersion: v1',
    'kind: Service',
    'metadata:',
    '  creationTimestamp: "2026-01-01T00:00:00Z"',
    '  name: web',
    'spec:',
    '  ports:',
    '  - port: 80',
    '    targetPort: "on"',
    'status: {}',
    '',
  ]);
});

test('an empty value that is a choice is shown', async () => {
  contains(await yamlOf(sample('/statefulsets/').value), 'storageClassName: ""');
  contains(await yamlOf(sample('/configmaps/').value), 'empty: ""');
  contains(await yamlOf(stored('apps/v1', 'Deployment', field(2, field(1, 0n)))), 'replicas: 0');
});

test('unknown fields, and those of a wrong type, are shown by number', async () => {
  const spec = field(2, field(1, 'three'), field(900, 0n), field(901, field(1, 'a')), field(901, 255));
  equal((await read(await yamlOf(stored('apps/v1', 'Deployment', field(1, 5n), spec)))), {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    'field 1': 5n,
    spec: {'field 1': 'three', 'field 900': 0n, 'field 901': [{'field 1': 'a'}, '0xff']},
  });
  const volume = field(1, field(1, 'a'), field(2, field(900, 'new')));
  contains(await yamlOf(stored('v1', 'Pod', field(2, volume))), 'volumeSource field 900: new');
  contains(await yamlOf(stored('v1', 'Pod', field(1, field(8, field(1, 1n), field(9, 2n))))), 'field 9: 2');
  contains(await yamlOf(stored('v1', 'Pod', field(1, field(8, field(1, 2n ** 62n))))), `seconds: ${2n ** 62n}`);
});

test('an unknown kind has its metadata', async () => {
  const text = await yamlOf(stored('future.k8s.io/v9', 'Thing', field(1, field(1, 'a')), field(2, field(1, 7n))));
  equal(text, 'apiVersion: future.k8s.io/v9\nfield 2:\n  field 1: 7\nkind: Thing\nmetadata:\n  name: a\n');
});

test('names from a value are only names', async () => {
  const entry = name => field(2, field(1, name), field(2, 'x'));
  const text = await yamlOf(stored('v1', 'ConfigMap', entry('__proto__'), entry('toJSON'), entry('constructor')));
  contains(text, 'data:\n  __proto__: x\n  constructor: x\n  toJSON: x\n');
});
