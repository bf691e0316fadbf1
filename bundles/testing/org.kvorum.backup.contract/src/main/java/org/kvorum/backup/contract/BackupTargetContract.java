// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;

/**
 * The contract of {@link BackupTarget} and {@link ObjectStore} as tests. Every target must pass them: extend this
 * class, and return the target and its URLs.
 */
public abstract class BackupTargetContract {
    /** More than two parts of a multipart upload, and not a multiple of a usual buffer. */
    private static final int LARGE_BYTES = (17 << 20) + 1;

    private static final int PAGE = 1000;
    private static final int WRITERS = 4;

    /** Called by subclasses. */
    protected BackupTargetContract() {}

    /** Returns the target to test, either the same or a new one each time. */
    protected abstract BackupTarget target();

    /**
     * Returns the URL of an empty location, a different one for each name and each test.
     *
     * @param name a few letters, for the end of the URL's path
     */
    protected abstract String url(String name);

    /** Returns a well-formed URL whose location cannot be reached, such as that of a closed port. */
    protected abstract String unreachableUrl() throws IOException;

    /** Opens the store of a location, with the system clock and the real disk. */
    protected final ObjectStore open(String url) {
        return target().open(url, new SystemEnvironment());
    }

    @Test
    void itsUrlsHaveItsScheme() {
        assertThat(target().scheme()).matches("[a-z][a-z0-9+.-]*");
        assertThat(url("a")).startsWith(target().scheme() + "://");
    }

    @Test
    void refusesAUrlWithoutAPlace() {
        assertThatThrownBy(() -> open(target().scheme() + "://"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(target().scheme() + "://");
    }

    @Test
    void aNewPlaceIsEmpty() throws IOException {
        try (var store = open(url("a"))) {
            assertThat(store.list("f", "", PAGE)).isEmpty();
            assertThat(store.list("f/g", "", PAGE)).isEmpty();
            assertThatThrownBy(() -> read(store, "f/o"))
                    .isInstanceOf(NoSuchFileException.class)
                    .hasMessageContaining("f/o");
        }
    }

    @Test
    void anotherStoreReadsWhatWasWritten() throws IOException {
        var names = List.of("o", "f/o", "f/g/o", "f/g/-Az_09.x", "f/g/" + "n".repeat(210));
        try (var store = open(url("a"))) {
            for (var name : names) {
                put(store, name, name);
            }
        }
        try (var store = open(url("a"))) {
            for (var name : names) {
                assertThat(read(store, name)).isEqualTo(bytes(name));
            }
        }
    }

    @Test
    void keepsObjectsOfAnySize() throws IOException {
        try (var store = open(url("a"))) {
            for (int size : new int[] {0, 1, 8 << 20, LARGE_BYTES}) {
                var content = noise(size);
                var calls = new AtomicInteger();
                store.put("f" + size + "/o", out -> {
                    calls.incrementAndGet();
                    writeInPieces(content, out);
                });
                assertThat(calls).hasValue(1);
                assertThat(Arrays.mismatch(read(store, "f" + size + "/o"), content))
                        .as("first difference")
                        .isEqualTo(-1);
                assertThat(store.list("f" + size, "", PAGE)).containsExactly(new StoredObject("o", size));
            }
        }
    }

    @Test
    void anObjectIsInvisibleUntilItIsComplete() throws IOException {
        try (var store = open(url("a"));
                var other = open(url("a"))) {
            store.put("f/o", out -> {
                out.write(noise(LARGE_BYTES));
                out.flush();
                assertIsMissing(other);
            });
            assertThat(names(other, "f", "", PAGE)).containsExactly("o");
        }
    }

    @Test
    void contentThatFailsMakesNoObject() throws IOException {
        try (var store = open(url("a"))) {
            for (int size : new int[] {10, LARGE_BYTES}) {
                assertThatThrownBy(() -> store.put("f/o", out -> {
                            out.write(noise(size));
                            throw new IOException("the source is gone");
                        }))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("the source is gone");
                assertIsMissing(store);
            }
            assertThatThrownBy(() -> store.put("f/o", out -> {
                        out.write(1);
                        throw new IllegalStateException("a defect");
                    }))
                    .hasMessageContaining("a defect");
            assertIsMissing(store);
        }
    }

    /** A put is retried if its response was lost. */
    @Test
    void aPutCanBeRepeated() throws IOException {
        try (var store = open(url("a"))) {
            put(store, "f/o", "same");
            put(store, "f/o", "same");
            assertThat(read(store, "f/o")).isEqualTo(bytes("same"));
            assertThat(names(store, "f", "", PAGE)).containsExactly("o");
        }
    }

    @Test
    void listsInTheOrderOfAsciiFromAnyText() throws IOException {
        try (var store = open(url("a"))) {
            for (var name : List.of("a", "_", "a.b", "Z", "10", "9", "a-b", "b")) {
                put(store, "f/" + name, name);
            }
            assertThat(names(store, "f", "", PAGE)).containsExactly("10", "9", "Z", "_", "a", "a-b", "a.b", "b");
            assertThat(names(store, "f", "", 2)).containsExactly("10", "9");
            assertThat(names(store, "f", "a", 2)).containsExactly("a-b", "a.b");
            assertThat(names(store, "f", "A", 1)).containsExactly("Z");
            assertThat(names(store, "f", "b", PAGE)).isEmpty();
        }
    }

    @Test
    void listsOnlyTheObjectsDirectlyInTheDirectory() throws IOException {
        try (var store = open(url("a"))) {
            for (var name : List.of("f/a/o", "f/b/o", "f/c", "f/d/o", "f/e", "f-x/o", "ff/o", "g")) {
                put(store, name, name);
            }
            assertThat(names(store, "f", "", PAGE)).containsExactly("c", "e");
            assertThat(store.directories("")).containsExactlyInAnyOrder("f", "f-x", "ff");
            put(store, "ff/sub/o", "o");
            assertThat(store.directories("ff")).containsExactly("sub");
            assertThat(store.directories("none")).isEmpty();
            // Directories do not count for the length.
            assertThat(names(store, "f", "", 1)).containsExactly("c");
            assertThat(names(store, "f", "", 2)).containsExactly("c", "e");
        }
    }

    @Test
    void listsALargeDirectoryInPagesWhileSeveralStoresFillIt() throws Exception {
        var expected = IntStream.range(0, PAGE + WRITERS)
                .mapToObj(i -> "o" + (10_000 + i))
                .toList();
        var writers = IntStream.range(0, WRITERS)
                .mapToObj(first -> (Callable<Integer>) () -> {
                    try (var store = open(url("a"))) {
                        for (int i = first; i < expected.size(); i += WRITERS) {
                            put(store, "f/g/" + expected.get(i), "x");
                        }
                    }
                    return first;
                })
                .toList();
        runTogether(writers);
        try (var store = open(url("a"))) {
            assertThat(names(store, "f/g", "", PAGE)).isEqualTo(expected.subList(0, PAGE));
            put(store, "f/g/p", "later");
            assertThat(names(store, "f/g", expected.get(PAGE - 1), PAGE))
                    .hasSize(WRITERS + 1)
                    .startsWith(expected.get(PAGE))
                    .endsWith("p");
        }
    }

    /** A listing must not have the temporary file of another thread's put: it would be an unknown object. */
    @Test
    void threadsShareAStoreAndMayPutTheSameObject() throws Exception {
        try (var store = open(url("a"))) {
            var content = noise(100_000);
            Callable<Integer> writer = () -> {
                for (int i = 0; i < 25; i++) {
                    store.put("f/o", out -> writeInPieces(content, out));
                    assertThat(store.list("f", "", PAGE)).isSubsetOf(new StoredObject("o", content.length));
                }
                return 0;
            };
            runTogether(Collections.nCopies(WRITERS, writer));
            assertThat(read(store, "f/o")).isEqualTo(content);
        }
    }

    @Test
    void deletesOnlyTheObjectAndIgnoresAMissingOne() throws IOException {
        try (var store = open(url("a"))) {
            store.delete("f/o");
            put(store, "f/o", "gone");
            put(store, "f/other", "stays");
            store.delete("f/o");
            store.delete("f/o");
            assertThat(names(store, "f", "", PAGE)).containsExactly("other");
            assertThatThrownBy(() -> read(store, "f/o")).isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void placesWithSimilarUrlsAreSeparate() throws IOException {
        try (var store = open(url("ab"));
                var other = open(url("a"))) {
            put(store, "f/o", "one");
            assertIsMissing(other);
            assertThat(other.list("bf", "", PAGE)).isEmpty();
        }
    }

    @Test
    void aStreamMayBeClosedBeforeItsEnd() throws IOException {
        try (var store = open(url("a"))) {
            var content = noise(1 << 20);
            store.put("f/o", out -> out.write(content));
            try (var in = store.get("f/o")) {
                assertThat(in.read()).isEqualTo(content[0] & 0xff);
            }
            assertThat(read(store, "f/o")).isEqualTo(content);
        }
    }

    /** Otherwise a member would mistake an unreachable backup for a missing one. */
    @Test
    void aPlaceThatCannotBeReachedIsNotEmpty() throws IOException {
        try (var store = open(unreachableUrl())) {
            assertEveryCallFails(store);
        }
    }

    @Test
    void aClosedStoreFailsAndOthersGoOn() throws IOException {
        try (var other = open(url("a"))) {
            var store = open(url("a"));
            put(store, "f/o", "one");
            store.close();
            store.close();
            assertEveryCallFails(store);
            assertThat(names(other, "f", "", PAGE)).containsExactly("o");
        }
    }

    @Test
    void closingEndsARunningPut() throws IOException {
        var store = open(url("a"));
        assertThatThrownBy(() -> store.put("f/o", out -> {
                    out.write(noise(LARGE_BYTES));
                    store.close();
                }))
                .isInstanceOf(IOException.class);
        try (var other = open(url("a"))) {
            assertIsMissing(other);
        }
    }

    private static void assertEveryCallFails(ObjectStore store) {
        assertThat(Stream.of(
                        catchThrowable(() -> store.list("f", "", PAGE)),
                        catchThrowable(() -> read(store, "f/o")),
                        catchThrowable(() -> put(store, "f/p", "two")),
                        catchThrowable(() -> store.delete("f/o"))))
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(IOException.class)
                        .isNotInstanceOfAny(NoSuchFileException.class, AccessDeniedException.class));
    }

    private static void assertIsMissing(ObjectStore store) throws IOException {
        assertThat(store.list("f", "", PAGE)).isEmpty();
        assertThatThrownBy(() -> read(store, "f/o")).isInstanceOf(NoSuchFileException.class);
    }

    private static void runTogether(List<Callable<Integer>> tasks) throws InterruptedException, ExecutionException {
        var threads = Executors.newFixedThreadPool(tasks.size());
        try {
            for (var result : threads.invokeAll(tasks)) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void writeInPieces(byte[] content, OutputStream out) throws IOException {
        if (content.length > 0) {
            out.write(content[0]);
        }
        for (int at = 1; at < content.length; at += 30_011) {
            out.write(content, at, Math.min(30_011, content.length - at));
        }
    }

    private static void put(ObjectStore store, String name, String text) throws IOException {
        store.put(name, out -> out.write(bytes(text)));
    }

    private static byte[] read(ObjectStore store, String name) throws IOException {
        try (var in = store.get(name)) {
            return in.readAllBytes();
        }
    }

    private static List<String> names(ObjectStore store, String directory, String after, int countMax)
            throws IOException {
        return store.list(directory, after, countMax).stream()
                .map(StoredObject::name)
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] noise(int size) {
        var bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
