// SPDX-License-Identifier: Apache-2.0
// The packages are in the user's cache. Only require() finds them there, through NODE_PATH.
const js = require('@eslint/js');
const globals = require('globals');

const browser = ['**/src/*/resources/**'];

// What harness.js defines for the tests of the console.
const harness = [
  'SAMPLES', 'bytes', 'canonical', 'check', 'contains', 'equal', 'field', 'lacks', 'load', 'randomness', 'sample',
  'stored', 'test', 'varint',
];

module.exports = [
  js.configs.recommended,
  {files: ['**/!(*.*)']}, // scripts without an extension
  {files: browser, languageOptions: {globals: globals.browser}},
  {ignores: browser, languageOptions: {globals: globals.node}},
  {
    files: ['itests/process/src/test/resources/console/*.test.js'],
    languageOptions: {globals: Object.fromEntries(harness.map(name => [name, 'readonly']))},
  },
];
