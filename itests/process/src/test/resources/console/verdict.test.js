// SPDX-License-Identifier: Apache-2.0

test('only a new fault withdraws the verdict "healthy"', ({isOutdated}) => {
  const outdated = (verdict, then, now) => isOutdated({health: {verdict, faults: then}, cluster: {faults: now}});
  equal(outdated('healthy', [], ['1-2']), true);
  equal(outdated('healthy', ['1'], ['1']), false);
  equal(outdated('healthy', ['1'], []), false);
  equal(outdated('degraded', [], ['1']), false);
  equal(isOutdated({}), false);
});
