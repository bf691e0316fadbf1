// SPDX-License-Identifier: Apache-2.0
// Compares two texts by lines.
import {diffArrays} from 'diff';

/** The unchanged lines that are shown before and after a change. */
const CONTEXT = 3;
/** Fewer lines than these are shown rather than skipped. */
const SKIPPED_MIN = 4;
const SEARCH_MILLIS_MAX = 300;
const EDITS_MAX = 2000;

/** Returns the shortest difference, or null if the search takes too long. */
function search(old, now) {
  const deadline = performance.now() + SEARCH_MILLIS_MAX;
  const tooLong = new Error('the search takes too long');
  let comparisons = 0;
  // the library has no limit of time
  const comparator = (left, right) => {
    if (++comparisons % 1024 === 0 && performance.now() > deadline) {
      throw tooLong;
    }
    return left === right;
  };
  try {
    return diffArrays(old, now, {comparator, maxEditLength: EDITS_MAX});
  } catch (failure) {
    if (failure !== tooLong) {
      throw failure;
    }
    return null;
  }
}

/**
 * Returns the runs of lines as {count, added, removed}. If the search for the shortest difference takes too long, all
 * between the common start and the common end counts as replaced: that shows too much, but hides nothing.
 */
function runs(old, now) {
  const shorter = Math.min(old.length, now.length);
  let start = 0;
  while (start < shorter && old[start] === now[start]) {
    start++;
  }
  let end = 0;
  while (start + end < shorter && old.at(-1 - end) === now.at(-1 - end)) {
    end++;
  }
  const [removed, added] = [old, now].map(lines => lines.slice(start, lines.length - end));
  const middle = search(removed, added) ?? [
    {count: removed.length, removed: true},
    {count: added.length, added: true},
  ];
  return [{count: start}, ...middle, {count: end}];
}

/** Returns a row for each line, with replaced lines beside their replacements. */
function align(old, now) {
  const rows = [];
  let left = 0;
  let right = 0;
  const advanceTo = (leftEnd, rightEnd) => {
    while (left < leftEnd || right < rightEnd) {
      const [leftText, leftNumber] = left < leftEnd ? [old[left], ++left] : [null, null];
      const [rightText, rightNumber] = right < rightEnd ? [now[right], ++right] : [null, null];
      rows.push({left: leftText, right: rightText, leftNumber, rightNumber, changed: leftText !== rightText});
    }
  };
  let leftEnd = 0;
  let rightEnd = 0;
  for (const {count, added, removed} of runs(old, now)) {
    if (!added && !removed) {
      advanceTo(leftEnd, rightEnd);
    }
    leftEnd += added ? 0 : count;
    rightEnd += removed ? 0 : count;
  }
  advanceTo(leftEnd, rightEnd);
  return rows;
}

function skipUnchanged(rows) {
  const parts = [];
  let from = 0;
  for (let to = 0; to <= rows.length; to++) {
    if (to === rows.length || rows[to].changed) {
      const first = from === 0 ? 0 : from + CONTEXT;
      const last = to === rows.length ? to : to - CONTEXT;
      if (last - first >= SKIPPED_MIN) {
        parts.push(rows.slice(from, first), {skipped: last - first}, rows.slice(last, to + 1));
      } else {
        parts.push(rows.slice(from, to + 1));
      }
      from = to + 1;
    }
  }
  return parts.flat();
}

/**
 * Returns rows {left, right, leftNumber, rightNumber, changed}, with null for a side that has no line, and {skipped}
 * with the number of lines for a long run of unchanged ones. Every changed line has a row.
 */
export function differences(before, after) {
  const [old, now] = [before, after].map(text => (text === '' ? [] : text.split('\n')));
  // the end of the last line is shown, as an empty line, only if just one text has it
  if ([old, now].every(lines => !lines.at(-1))) {
    old.pop();
    now.pop();
  }
  return skipUnchanged(align(old, now));
}
