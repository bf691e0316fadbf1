// SPDX-License-Identifier: Apache-2.0
const KEY = bytes('/shop/name');
const PEM = '-----BEGIN EC PRIVATE KEY-----\nhunter2\n-----END EC PRIVATE KEY-----\n';

const gzip = async content =>
  new Response(new Blob([content]).stream().pipeThrough(new CompressionStream('gzip'))).bytes();

// the first of all tests, because the others load the libraries
test('text and previews load no large library', async ({views, preview}) => {
  await views(bytes('{"a":1}'), KEY);
  await views(bytes('Corner'), KEY);
  await Promise.all(SAMPLES.map(({value, key}) => preview(value, key)));
  const loaded = performance.getEntriesByType('resource').map(({name}) => name);
  contains(loaded.join(), 'protobuf.js');
  equal(loaded.filter(name => /yaml|kubernetes|codemirror/.test(name)), []);
});

test('each kind is named, with its views and its preview', async ({views, preview}) => {
  for (const [value, kind, names, line] of [
    [bytes(), 'Empty', 'Text', 'Empty'],
    [bytes('Grüße'), 'Text', 'Text Hex', 'Grüße'],
    [bytes('42'), 'Text', 'Text Hex', '42'],
    [bytes('error: no space'), 'Text', 'Text Hex', 'error: no space'],
    [bytes('{"a": 1'), 'Text', 'Text Hex', '{"a": 1'],
    [bytes('{"a":\n 1}'), 'JSON', 'JSON Text Hex', '{"a": 1}'],
    [bytes('a: 1\nb: [2]\n'), 'YAML', 'YAML Hex', 'a: 1 b: [2]'],
    [bytes('a: 1\nb: [2\n'), 'Text', 'Text Hex', 'a: 1 b: [2'],
    [field(1, 7n), 'Protobuf', 'Protobuf Hex', 'Protobuf'],
    [bytes(0, 255), 'Binary', 'Hex', 'Binary'],
    [bytes('k8s\0', 10, 99), 'Binary', 'Hex', 'Binary'],
    [bytes(0x28, 0xb5, 0x2f, 0xfd, 0), 'Compressed (zstd)', 'Hex'],
    [sample('podtemplates').value, 'Encrypted by Kubernetes (aescbc, key key1)', 'Hex'],
    [bytes('k8s:enc:kms:v2:vault:', 1), 'Encrypted by Kubernetes (kms, provider vault)', 'Hex'],
    [bytes('k8s:enc:'), 'Encrypted by Kubernetes', 'Hex'],
  ]) {
    const shown = await views(value, KEY);
    equal([shown.kind, shown.views.map(({name}) => name).join(' '), shown.secret], [kind, names, false]);
    equal(await preview(value, KEY), line ?? kind);
  }
});

test('an editable view has exactly the bytes', async ({views}) => {
  for (const text of ['', '\ufeffa', 'a\r\nb\rc\n', '{"a":1.0}\n', 'a:  1\r\nb: 2', '😀']) {
    const editable = (await views(bytes(text), KEY)).views.filter(view => view.editable);
    equal(editable.map(view => view.text), [text]);
  }
  for (const value of [bytes('a', 0xc3), await gzip(bytes('a')), sample('/pods/').value]) {
    equal((await views(value, KEY)).views.filter(view => view.editable), []);
  }
});

test('indented JSON keeps every token', async ({views}) => {
  const [{text}] = (await views(bytes('{"n":9007199254740993,"s":"a,\\"{","e":[],"n":[1e400]}'), KEY)).views;
  equal(text, '{\n  "n": 9007199254740993,\n  "s": "a,\\"{",\n  "e": [],\n  "n": [\n    1e400\n  ]\n}');
});

test('protobuf is shown by numbers', async ({views}) => {
  const value = bytes(field(1, 'web'), field(2, field(1, -1n), field(3, 255, 0)), 0x1d, 1, 1, 0, 0);
  const [{text}] = (await views(value, KEY)).views;
  equal(text, '1: "web"\n2 {\n  1: 18446744073709551615\n  3: "0xff00"\n}\n3: 257');
});

test('the hex view goes to the last byte', async ({views}) => {
  const [{text}] = (await views(bytes(new Uint8Array(100_000), 'end'), KEY)).views;
  equal(text.split('\n').at(-1), `0186a0  ${'65 6e 64'.padEnd(48)} end`);
});

test('gzip is unpacked once, within a limit', async ({views}) => {
  const packed = await gzip(bytes('{"a":1}'));
  const shown = await views(packed, KEY);
  equal([shown.kind, shown.views[0].name], ['Compressed (gzip)', 'JSON, decompressed']);
  equal(shown.views[0].text, '{\n  "a": 1\n}');
  equal((await views(await gzip(packed), KEY)).views.map(({name}) => name), ['Hex, decompressed', 'Hex']);
  contains((await views(packed.subarray(0, 15), KEY)).views.at(-1).text, 'corrupt');
  contains((await views(await gzip(new Uint8Array(9 << 20)), KEY)).views.at(-1).text, 'more than 8 MiB');
});

test('secrets are known, and no preview shows them', async ({views, preview}) => {
  const json = '{"apiVersion":"v1","data":{"a":"hunter2"},"kind":"Secret","metadata":{"name":"a"}}';
  for (const [value, key] of [
    [stored('v1', 'Secret', field(2, field(1, 'a'), field(2, 'hunter2'))), KEY],
    [bytes(json), KEY],
    [bytes(json.slice(0, -1)), KEY],
    [bytes('data: {a: hunter2}\nkind: Secret\n'), KEY],
    [bytes(PEM), KEY],
    [bytes('# created: today\nAGE-SECRET-KEY-1hunter2'), KEY],
    [bytes(JSON.stringify({password: 'hunter2', padding: ' '.repeat(5000), key: PEM})), KEY],
    [stored('v1', 'ConfigMap', field(2, field(1, 'key'), field(2, PEM))), KEY],
    [await gzip(bytes(PEM)), KEY],
    [bytes('hunter2'), bytes('/app/secrets/database')],
    [sample('/secrets/').value.subarray(0, 9), sample('/secrets/').key],
  ]) {
    check((await views(value, key)).secret, `not secret: ${new TextDecoder().decode(value)}`);
    lacks(await preview(value, key), 'hunter2');
  }
  equal((await views(sample('/pods/').value, bytes('/registry/pods/secrets/web-0'))).secret, false);
  equal((await views(bytes('-----BEGIN CERTIFICATE-----'), KEY)).secret, false);
});

test('a preview names an object and its state', async ({preview}) => {
  for (const [part, line] of [
    ['/pods/', 'Pod web-2 · Running'],
    ['/leases/', 'Lease node-1 · node-1'],
    ['/secrets/', 'Secret database'],
    ['/example.com/', 'Database orders · Ready'],
  ]) {
    equal(await preview(sample(part).value, sample(part).key), line);
  }
  equal(await preview(bytes('😀'.repeat(500)), KEY), `${'😀'.repeat(120)}…`);
});

test('deep, huge and odd values are shown', async ({views, preview}) => {
  const deep = '['.repeat(200_000) + ']'.repeat(200_000);
  let message = field(1, 1n);
  for (let depth = 0; depth < 5000; depth++) {
    message = field(1, message);
  }
  for (const [value, kind] of [
    [bytes(deep), 'JSON'],
    [bytes(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a"},"spec":${deep}}`), 'Kubernetes v1 Pod'],
    [bytes('{"apiVersion":"v1","kind":"Pod","metadata":{"name":{"toString":1}},"status":7}'), 'Kubernetes v1 Pod'],
    [bytes('{"apiVersion":1,"kind":[],"metadata":null}'), 'JSON'],
    [bytes(JSON.stringify(['\\"'.repeat(300_000)])), 'JSON'],
    [bytes('a: 1\nb: ', '['.repeat(20_000)), 'Text'],
    [bytes('a'.repeat(1_500_000)), 'Text'],
    [message, 'Protobuf'],
    [bytes(10, varint(2n ** 62n), 1), 'Binary'],
    [bytes(8, new Array(11).fill(255), 1), 'Binary'],
  ]) {
    const shown = await views(value, KEY);
    equal(shown.kind, kind);
    check(shown.views[0].text.length < 10 * value.length + 100, `${kind} has grown too much`);
    check((await preview(value, KEY)).length < 130, `${kind} has a long preview`);
  }
});

test('cut and corrupt objects are shown', async ({views, preview}) => {
  const random = randomness();
  for (let round = 0; round < 300; round++) {
    const {key, value} = SAMPLES[random(SAMPLES.length)];
    const corrupt = value.slice(0, round % 4 ? value.length : random(value.length));
    for (let times = random(4); times > 0; times--) {
      corrupt[random(corrupt.length + 1)] = random(256);
    }
    check((await views(corrupt, key)).views[0].text.length || !corrupt.length, `no view in round ${round}`);
    equal(typeof (await preview(corrupt, key)), 'string');
  }
});
