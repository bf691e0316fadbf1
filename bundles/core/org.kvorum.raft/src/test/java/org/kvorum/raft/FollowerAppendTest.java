// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.raft.Node.entry;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.raft.Message.Append;

class FollowerAppendTest {
    private final Node node = new Node();

    /** A subclass of the error would be recorded as corruption. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 4, 5, 7})
    void malformedAppendReplacesNothing(long second) {
        node.step(new Append(1, 2, 5, 4, 4, List.of(), 3));
        assertThatThrownBy(() -> node.step(new Append(1, 2, 5, 4, 4, List.of(entry(5, 5), entry(5, second)), 3)))
                .isExactlyInstanceOf(AssertionError.class);
        assertThat(node.log.durableIndex()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 6, 7})
    void writeOfAnEarlierTermCountsAsWrittenUnlessReplaced(long kept) {
        node.raft.step(new Append(1, 2, 5, 4, 4, List.of(entry(5, 5), entry(5, 6), entry(5, 7)), 0));
        var write = node.raft.ready();
        node.raft.step(new Append(1, 3, 6, kept, 5, List.of(entry(6, kept + 1)), 0));
        assertThat(node.log.writtenIndex()).isEqualTo(4);
        node.raft.appended(write);
        assertThat(node.log.durableIndex()).isEqualTo(4);
        assertThat(node.log.writtenIndex()).isEqualTo(kept);
        node.raft.step(new Append(1, 2, 7, 4, 4, List.of(entry(7, 5)), 0));
        assertThat(node.log.writtenIndex()).isEqualTo(4);
    }

    @Test
    void snapshotReplacesWrittenEntries() {
        node.raft.step(new Append(1, 2, 5, 4, 4, List.of(entry(5, 5), entry(5, 6)), 0));
        var write = node.raft.ready();
        node.raft.step(new Append(1, 3, 6, 4, 4, List.of(), 0));
        node.raft.appended(write);
        node.raft.step(new Message.InstallSnapshot(1, 3, 6, Node.snapshot(5, 6)));
        assertThat(node.log.writtenIndex()).isEqualTo(5);
    }
}
