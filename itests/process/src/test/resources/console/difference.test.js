// SPDX-License-Identifier: Apache-2.0
const lines = (count, line = number => `line ${number}`) => Array.from({length: count}, (_, at) => line(at + 1));

const short = rows =>
  rows.map(({skipped, left, right, leftNumber, rightNumber, changed}) =>
    skipped ? skipped : `${leftNumber ?? '-'}${left ?? ''} ${changed ? '≠' : '='} ${rightNumber ?? '-'}${right ?? ''}`,
  );

/** Checks that the rows have each line of both texts at its place, and skip only unchanged lines. */
function truthful(rows, old, now) {
  let left = 0;
  let right = 0;
  for (const row of rows) {
    if (row.skipped) {
      equal(old.slice(left, (left += row.skipped)), now.slice(right, (right += row.skipped)));
    } else {
      check(row.left === null || (row.left === old[left++] && row.leftNumber === left), `left line ${left}`);
      check(row.right === null || (row.right === now[right++] && row.rightNumber === right), `right line ${right}`);
      check(row.changed === (row.left !== row.right), `the mark of line ${left}`);
    }
  }
  equal([left, right], [old.length, now.length]);
}

test('a changed line is beside its replacement', ({differences}) => {
  for (const [before, after, rows] of [
    ['a\nb\nc\n', 'a\nx\ny\nc\n', ['1a = 1a', '2b ≠ 2x', '- ≠ 3y', '3c = 4c']],
    ['a\nb\nc', 'b\nc\nd', ['1a ≠ -', '2b = 1b', '3c = 2c', '- ≠ 3d']],
    ['', 'a\n', ['- ≠ 1a']],
    ['a', '', ['1a ≠ -']],
    ['', '', []],
    ['a', 'a\n', ['1a = 1a', '- ≠ 2']],
    ['a\r\n', 'a\n', ['1a\r ≠ 1a']],
  ]) {
    equal(short(differences(before, after)), rows);
  }
});

test('a change far down is shown, and the rest is skipped', ({differences}) => {
  const old = lines(100_000, () => 'a');
  const rows = short(differences(old.join('\n'), old.with(89_999, 'b').join('\n')));
  equal([rows.length, rows[0], rows[4], rows[8]], [9, 89_996, '90000a ≠ 90000b', 9997]);
  equal(differences(old.join('\n'), old.join('\n')), [{skipped: 100_000}]);
});

test('the rows give both texts', ({differences}) => {
  const random = randomness();
  for (let round = 0; round < 300; round++) {
    const old = lines(1 + random(60), () => `${random(9)}`);
    const now = [...old.flatMap(line => [[], [line, 'new'], ['other']][random(30)] ?? [line]), 'end'];
    truthful(differences(old.join('\n'), now.join('\n')), old, now);
  }
});

test('texts that would take minutes to compare are still shown whole', ({differences}) => {
  const old = lines(100_000);
  const now = ['line 1', ...old.toReversed()];
  truthful(differences(old.join('\n'), now.join('\n')), old, now);
});
