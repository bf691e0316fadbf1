// SPDX-License-Identifier: Apache-2.0

test('a file gives its pairs, also with empty lines and values', ({pairsOf}) => {
  const pairs = [{key: 'YQ==', value: 'eA=='}, {key: 'Yg==', value: ''}];
  equal(pairsOf(`${pairs.map(pair => JSON.stringify(pair)).join('\r\n\n\ufeff')}\n`), pairs);
});

test('a line that is no new pair refuses the file', ({pairsOf}) => {
  for (const [line, problem] of [
    ['{"key":"Yg==","Value":"eA=="}', 'is not'],
    ['{"key":"Yg==","value":null}', 'is not'],
    ['{"key":"Yg==","value":1234}', 'is not'],
    ['{"key":"Yg==","value":"*"}', 'is not'],
    ['{"key":"/app/x","value":""}', 'is not'],
    ['{"key":"Yg==","value":"some text"}', 'is not'],
    ['{"key":"","value":""}', 'is not'],
    ['null', 'is not'],
    ['{', 'is not'],
    ['{"key":"YQ","value":""}', 'repeats the key a'],
  ]) {
    let refusal = '';
    try {
      pairsOf(`{"key":"YQ==","value":""}\n${line}`);
    } catch (failure) {
      refusal = failure.message;
    }
    contains(refusal, `Line 2 ${problem}`);
  }
});
