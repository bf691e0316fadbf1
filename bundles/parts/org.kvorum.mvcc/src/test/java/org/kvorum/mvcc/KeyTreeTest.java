// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.bytes.Bytes;

final class KeyTreeTest {
    enum Keys {
        ORDERED,
        SHORT,
        NESTED,
        ZEROS;

        Bytes next(Random random) {
            return switch (this) {
                case ORDERED -> Bytes.utf8("/registry/pods/%08d".formatted(random.nextInt(30_000)));
                case SHORT -> randomBytes(random, random.nextInt(4), 256);
                case NESTED -> randomBytes(random, 1 + random.nextInt(12), 2);
                case ZEROS -> Bytes.wrap(new byte[random.nextInt(300)]);
            };
        }

        private static Bytes randomBytes(Random random, int length, int bound) {
            var key = new byte[length];
            for (int i = 0; i < length; i++) {
                key[i] = (byte) random.nextInt(bound);
            }
            return Bytes.wrap(key);
        }
    }

    /** A published version, and the last change of each key up to its revision. */
    private record Frozen(IndexNode root, long revision, NavigableMap<Bytes, KeyState> states) {}

    @ParameterizedTest
    @EnumSource
    void treeAndSortedMapNeverDiffer(Keys keys) {
        compare(keys, 6_000);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void largeTreeAndSortedMapNeverDiffer(Keys keys) {
        compare(keys, 60_000);
    }

    /** Its memory is no longer counted, and it may have a megabyte. */
    @ParameterizedTest
    @EnumSource
    void removedKeyIsNotRetained(Keys keys) {
        var random = new Random(1);
        var tree = new KeyTree();
        var removed = new ArrayList<WeakReference<byte[]>>();
        for (int step = 1; step <= 60_000; step++) {
            toggle(tree, keys.next(random), step < 30_000, removed);
        }
        System.gc();
        assertThat(removed).isNotEmpty();
        assertThat(removed.stream().filter(key -> !key.refersTo(null)).count()).isZero();
        // This also keeps the tree reachable.
        assertThat(tree.bytes()).isNotNegative();
    }

    private static void toggle(KeyTree tree, Bytes key, boolean grows, List<WeakReference<byte[]>> removed) {
        var entry = tree.freeze().find(key);
        if (entry != null) {
            removed.add(new WeakReference<>(entry.key()));
            tree.remove(key);
        } else if (grows && !key.isEmpty()) {
            tree.insert(KeyState.of(key.toByteArray(), 1, 0, false, 0, 1, 1));
        }
    }

    private void compare(Keys keys, int steps) {
        var random = new Random(1);
        var tree = new KeyTree();
        var states = new TreeMap<Bytes, KeyState>();
        var frozen = new ArrayList<Frozen>();
        for (int i = 1; i < steps; i++) {
            // The tree mostly grows first, then mostly shrinks.
            if (random.nextInt(100) < (i < steps * 7 / 12 ? 80 : 10)) {
                var key = keys.next(random);
                var before = states.get(key);
                var state = changed(key, before, i, random);
                tree.add(tree.root().find(key), state);
                states.put(key, state);
            } else if (!states.isEmpty()) {
                var key = states.ceilingKey(keys.next(random));
                if (key == null) {
                    key = states.firstKey();
                }
                tree.remove(key);
                states.remove(key);
            }
            if (random.nextInt(50) == 0) {
                tree.freeze();
            }
            if (i % (steps / 10) == 0) {
                var now = new Frozen(tree.freeze(), i, new TreeMap<>(states));
                checkSizes(now, keys, random);
                frozen.add(now);
            }
        }
        for (var then : frozen) {
            check(then, keys, random);
        }
    }

    private static KeyState changed(Bytes key, @Nullable KeyState before, long revision, Random random) {
        int valueBytes = random.nextInt(1000);
        if (random.nextInt(5) == 0) {
            return KeyState.deleted(key.toByteArray(), revision, 0);
        }
        return before == null
                ? KeyState.of(key.toByteArray(), revision, 0, false, valueBytes, revision, 1)
                : before.put(revision, 0, false, valueBytes);
    }

    private static void check(Frozen then, Keys keys, Random random) {
        assertSame(then, null, null, then.states);
        for (int i = 0; i < 200; i++) {
            var range = Range.random(then, keys, random);
            assertSame(then, range.from, range.to, range.states);
            long live = range.states.values().stream().filter(KeyEntry::isLive).count();
            assertThat(then.root.countLive(range.from, range.to)).isEqualTo((int) live);
        }
    }

    /** Newer changes may be included in the sizes of a published version, so check them at once. */
    private static void checkSizes(Frozen now, Keys keys, Random random) {
        for (int i = 0; i < 200; i++) {
            var range = Range.random(now, keys, random);
            assertThat(now.root.measureLive(range.from, range.to))
                    .isEqualTo(range.states.values().stream()
                            .mapToLong(KeyEntry::liveBytes)
                            .sum());
        }
    }

    private record Range(@Nullable Bytes from, @Nullable Bytes to, Map<Bytes, KeyState> states) {
        static Range random(Frozen then, Keys keys, Random random) {
            var from = random.nextInt(10) == 0 ? null : keys.next(random);
            var to = random.nextInt(10) == 0 ? null : keys.next(random);
            if (from == null) {
                return new Range(null, to, to == null ? then.states : then.states.headMap(to));
            }
            if (to == null || from.compareTo(to) > 0) {
                return new Range(from, null, then.states.tailMap(from));
            }
            return new Range(from, to, then.states.subMap(from, to));
        }
    }

    private static void assertSame(
            Frozen then, @Nullable Bytes from, @Nullable Bytes to, Map<Bytes, KeyState> expected) {
        var all = new ArrayList<RevisionKey>();
        then.root.walk(from, to, false, entry -> all.add(entry.newest(then.revision)));
        assertThat(all)
                .isEqualTo(expected.values().stream()
                        .map(state -> state.newest(then.revision))
                        .toList());
        var live = new ArrayList<Bytes>();
        then.root.walk(from, to, true, entry -> live.add(entry.keyBytes()));
        assertThat(live)
                .isEqualTo(expected.entrySet().stream()
                        .filter(entry -> entry.getValue().isLive())
                        .map(Map.Entry::getKey)
                        .toList());
        for (var key : expected.keySet()) {
            var found = then.root.find(key);
            assertThat(found == null ? null : found.keyBytes()).isEqualTo(key);
        }
    }
}
