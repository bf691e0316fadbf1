// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;

class BlockTest {
    private static final long END = 100;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "successive pages,         5 6 7,       9, 16, 3, 3",
        "overflow pages,           5 8 11 12,   9, 16, 4, 8",
        "a far neighbour,          5 8 17,      9, 16, 2, 4",
        "a neighbour before it,    5 6 3,       9, 16, 2, 2",
        "a child beyond the file,  97 99 100,   9, 16, 2, 3",
        "few children are wanted,  5 8 11 14,   2, 16, 2, 6",
        "the buffer is full,       5 8 11 14,   9,  7, 2, 6",
        "the buffer has one page,  5 8 11,      9,  1, 1, 1",
    })
    void aBlockEndsAtTheFirstLimit(String name, String ids, int countMax, int pagesMax, int count, int pages) {
        var children = new ArrayList<Item>();
        for (var id : ids.split(" ", -1)) {
            children.add(new Item(Bytes.bigEndian(children.size()), Bytes.EMPTY, Long.parseLong(id)));
        }
        var encoded = PageEncoder.encode(2, Layout.BRANCH, children, 1, Layout.PAGE_BYTES);
        var branch = TreePage.written(Bytes.copyOf(encoded.get(0)));

        var block = Block.of(branch, 0, END, Math.min(countMax, children.size()), pagesMax);

        assertThat(block).as(name).isEqualTo(new Block(branch, 0, count, pages));
    }
}
