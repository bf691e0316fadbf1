// SPDX-License-Identifier: Apache-2.0

const VERDICTS = {
  healthy: {word: 'Healthy', tone: 'good'},
  degraded: {word: 'Needs attention', tone: 'warn'},
  unavailable: {word: 'Unavailable', tone: 'bad'},
  'majority-lost': {word: 'Majority lost', tone: 'bad'},
  unknown: {word: 'Unknown', tone: 'warn'},
};

/** Returns the verdict of doctor as a word and a tone, also while there is none. */
export const verdictOf = (health, lost) =>
  VERDICTS[health?.verdict] ?? (lost ? {word: 'No answer', tone: 'bad'} : {word: 'Checking…', tone: ''});
