// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests histories that are longer than one chunk; the random tests of the store do not reach this length. */
final class KeyHistoryTest {
    private static final byte[] KEY = {'k'};

    /** The fields of a state that every reader must find; the size of the value is known only for the last change. */
    private record Fields(long mod, int sub, boolean leased, long create, long version) {
        static @Nullable Fields of(@Nullable KeyState state) {
            return state == null || !state.isLive()
                    ? null
                    : new Fields(state.mod(), state.sub(), state.isLeased(), state.create(), state.version());
        }
    }

    @Test
    void aLongHistoryRemembersEverythingThroughCompactions() {
        for (long seed = 0; seed < 60; seed++) {
            var random = new Random(seed);
            int deletions = List.of(2, 20, 200).get(random.nextInt(3));
            var all = new ArrayList<KeyState>();
            KeyEntry entry = created(2);
            all.add(entry.last());
            long compacted = 0;
            for (int i = 0; i < 3000; i++) {
                var next = next(entry.last(), deletions, random);
                entry = entry.with(next);
                all.add(next);
                if (random.nextInt(300) == 0) {
                    compacted = Math.max(compacted, any(all, random));
                    var rest = entry.compacted(compacted);
                    if (rest == null) {
                        assertThat(entry.isLive()).isFalse();
                        rest = created(next.mod() + 1);
                        all.add(rest.last());
                    }
                    entry = rest;
                }
                check(entry, all, Math.max(compacted, any(all, random)));
                assertThat(entry.last().valueBytes())
                        .isEqualTo(all.get(all.size() - 1).valueBytes());
            }
            check(entry, all, compacted);
        }
    }

    @Test
    void anEntryInAnOlderVersionOfTheIndexKeepsItsState() {
        for (long seed = 0; seed < 30; seed++) {
            var random = new Random(seed);
            record Published(KeyEntry entry, long revision, boolean live, int changes) {}
            var published = new ArrayList<Published>();
            var all = new ArrayList<KeyState>();
            KeyEntry entry = created(2);
            all.add(entry.last());
            for (int i = 0; i < 2000; i++) {
                var next = next(entry.last(), 30, random);
                entry = entry.with(next);
                all.add(next);
                published.add(new Published(entry, next.mod(), next.isLive(), all.size()));
            }
            for (var then : published) {
                assertThat(then.entry.isLive()).isEqualTo(then.live);
                assertThat(Fields.of(then.entry.at(then.revision))).isEqualTo(Fields.of(all.get(then.changes - 1)));
                var until = all.subList(0, then.changes);
                check(then.entry, until, Math.min(then.revision, any(until, random)));
            }
        }
    }

    /** The writer changes the key, while readers ask for revisions that are published already. */
    @Test
    void readersNeverSeeHalfAChange() {
        var key = (KeyHistory) created(1).with(created(1).put(2, 2, false, 2));
        var published = new AtomicLong(2);
        int last = 2_000_000;
        var reader = CompletableFuture.supplyAsync(() -> {
            long reads = 0;
            for (long revision = 2; revision < last; reads++) {
                revision = published.get();
                var state = Objects.requireNonNull(key.at(revision));
                assertThat(state.mod()).isEqualTo(revision);
                assertThat(state.version()).isEqualTo(revision);
                assertThat(state.sub()).isEqualTo((int) revision & 7);
                assertThat(state.valueBytes()).isIn((int) revision, KeyState.UNKNOWN);
                var older = Objects.requireNonNull(key.at(revision / 2 + 1));
                assertThat(older.mod()).isEqualTo(revision / 2 + 1);
            }
            return reads;
        });
        for (int revision = 3; revision <= last && !reader.isDone(); revision++) {
            key.with(key.last().put(revision, revision & 7, false, revision));
            published.set(revision);
        }
        assertThat(reader.join()).isPositive();
    }

    /** A corrupt database may have lost records; then the others still have the revisions that are in them. */
    @Test
    void aGapInTheVersionsIsKept() {
        var entry =
                created(2).with(KeyState.of(KEY, 9, 0, false, 0, 5, 4)).with(KeyState.of(KEY, 11, 0, false, 0, 5, 5));
        assertThat(Fields.of(entry.at(10))).isEqualTo(new Fields(9, 0, false, 5, 4));
        assertThat(Fields.of(entry.last())).isEqualTo(new Fields(11, 0, false, 5, 5));
    }

    @Test
    void compactionKeepsADeletionOfItsOwnRevisionOnly() {
        var deleted = created(2).with(KeyState.deleted(KEY, 5, 0));
        assertThat(deleted.compacted(4)).isSameAs(deleted);
        var kept = Objects.requireNonNull(deleted.compacted(5));
        assertThat(kept).isInstanceOf(KeyState.class);
        assertThat(kept.compacted(6)).isNull();
    }

    private static KeyState created(long revision) {
        return KeyState.of(KEY, revision, 0, false, 0, revision, 1);
    }

    private static KeyState next(KeyState last, int deletions, Random random) {
        // now and then so many revisions that their number does not fit into a change
        long revision = last.mod() + (random.nextInt(700) == 0 ? 3L << 31 : 1 + random.nextInt(3));
        return last.isLive() && random.nextInt(deletions) == 0
                ? KeyState.deleted(KEY, revision, random.nextInt(5))
                : last.put(revision, random.nextInt(5), random.nextBoolean(), random.nextInt(9));
    }

    /** Returns the revision of one of the last changes, or the next one. */
    private static long any(List<KeyState> all, Random random) {
        int back = random.nextInt(Math.min(all.size(), 1 + random.nextInt(900)));
        return all.get(all.size() - 1 - back).mod() + random.nextInt(2);
    }

    private static void check(KeyEntry entry, List<KeyState> all, long at) {
        int index = all.size() - 1;
        while (index > 0 && all.get(index).mod() > at) {
            index--;
        }
        var then = all.get(index);
        var found = entry.at(at);
        assertThat(Fields.of(found)).isEqualTo(Fields.of(then));
        if (then.isLive()) {
            assertThat(entry.newest(at)).isEqualTo(then.newest(at));
        }
    }
}
