// SPDX-License-Identifier: Apache-2.0

const VERDICTS = {
  healthy: {word: 'Healthy', tone: 'good'},
  degraded: {word: 'Needs attention', tone: 'warn'},
  unavailable: {word: 'Unavailable', tone: 'bad'},
  'quorum-lost': {word: 'Quorum lost', tone: 'bad'},
  unknown: {word: 'Unknown', tone: 'warn'},
};

const AT_RISK = {word: 'At risk', tone: 'bad'};

/** Returns whether the verdict is "healthy", but the member has found a fault since that check began. */
export const isOutdated = ({health, cluster}) =>
  health?.verdict === 'healthy' && !!cluster?.faults.some(fault => !health.faults.includes(fault));

/** Returns the verdict of doctor as a word, a tone and a summary; also while there is none, or it is overtaken. */
export function verdictOf({health, cluster, lost}) {
  if (!health) {
    return lost
      ? {word: 'Unreachable', tone: 'bad', summary: 'The state of the cluster is unknown.'}
      : {word: 'Checking…', tone: '', summary: 'Checking the cluster…'};
  }
  const atRisk = health.verdict === 'degraded' && health.severity === 'critical';
  const verdict = atRisk ? AT_RISK : VERDICTS[health.verdict];
  return cluster && !cluster.leader && (atRisk || verdict.tone !== 'bad')
    ? {word: 'No leader', tone: 'bad', summary: 'This member has no leader. Checking the cluster again…'}
    : {...verdict, summary: health.summary, writes: health.verdict === 'healthy' || health.verdict === 'degraded'};
}
