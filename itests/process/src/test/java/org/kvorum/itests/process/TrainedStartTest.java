// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Await;

/** Starts members with the ahead-of-time cache that the build of the distribution has trained. */
@Tag("full")
class TrainedStartTest {
    /**
     * Some methods wait for classes that a single idle member does not initialize, or the training calls them too
     * rarely.
     */
    private static final double MISSING_PART_MAX = 0.1;

    private static final String TRAINED = "-Dkvorum.trained=";

    @TempDir
    private Path directory;

    @Test
    void theCodeForRequestsIsCompiledBeforeTheFirstRequest() throws Exception {
        var compilations = directory.resolve("compilations");
        try (var member = startWith("-Xlog:jit+compilation=debug:file=" + compilations)) {
            assumeTrained(member);
            var hot = hotMethods(member);
            int allowed = (int) (MISSING_PART_MAX * hot.size());

            assertThat(hot).hasSizeGreaterThan(300).anyMatch(method -> method.endsWith("KvService::range"));
            Await.every(200).atMost(Duration.ofMinutes(2)).untilAsserted(() -> assertThat(missing(hot, compilations))
                    .as("hot methods that were not compiled")
                    .hasSizeLessThanOrEqualTo(allowed));
            assertThat(member.log()).noneMatch(line -> line.contains("failed to preload"));
        }
    }

    /**
     * A method of the cache needs its profile before its callers are optimized, at 50,000 calls. By default, the JVM
     * waits for 250,000.
     */
    @Test
    void frequentRequestsAreProfiledForTheOptimizingCompiler() throws Exception {
        var compilations = directory.resolve("compilations");
        // without compilation in the background, the thresholds do not depend on the speed of the machine
        try (var member = startWith("-Xbatch -Xlog:jit+compilation=debug:file=" + compilations);
                var client =
                        Client.builder().endpoints(member.clientUrls().get(0)).build()) {
            assumeTrained(member);
            var key = ByteSequence.from(new byte[] {'k'});
            var profiled = Pattern.compile(" 3 +org.kvorum.rpc.service.KvService::range ")
                    .asPredicate();
            for (int round = 0; round < 45 && !profiled.test(Files.readString(compilations)); round++) {
                Stream.generate(() -> client.getKVClient().get(key))
                        .limit(1000)
                        .toList()
                        .forEach(CompletableFuture::join);
            }

            assertThat(profiled.test(Files.readString(compilations)))
                    .as("compiled at tier 3 after 45,000 reads")
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:-UseG1GC -XX:+UseSerialGC -Xms8m -Xmx40m",
                "-Xmx40g",
                "-Dio.netty.transport.noNative=true",
                "-Dio.netty.native.workdir=/dev/null",
                "-Dio.netty.noUnsafe=true"
            })
    void aMemberWorksWithOtherOptionsThanThoseOfTheTraining(String options) throws Exception {
        try (var member = startWith(options);
                var client =
                        Client.builder().endpoints(member.clientUrls().get(0)).build()) {
            var key = ByteSequence.from(new byte[] {'k'});

            assertThat(client.getKVClient().put(key, key).get().getHeader().getRevision())
                    .isEqualTo(2);
            assertThat(member.log()).allMatch(line -> line.startsWith("{\"level\":"));
            assertThat(directory.resolve("stdout")).isEmptyFile();
        }
    }

    private static void assumeTrained(KvorumProcess member) {
        assumeTrue(
                member.log().stream().anyMatch(line -> line.contains("\"java-version\":\"25")),
                "the cache needs JDK 25");
    }

    private KvorumProcess startWith(String javaOptions) {
        // also if this test has little CPU
        var eager = " -XX:+IgnoreUnrecognizedVMOptions -XX:+AOTCompileEagerly";
        return KvorumProcess.start(directory, Map.of("KVORUM_JAVA_OPTS", javaOptions + eager));
    }

    /** Returns the hot methods of this project, with their names as in the JVM's log. */
    private static List<String> hotMethods(KvorumProcess member) throws IOException {
        var cache = Stream.of(ProcessHandle.of(member.pid())
                        .orElseThrow()
                        .info()
                        .arguments()
                        .orElseThrow())
                .filter(argument -> argument.startsWith(TRAINED))
                .findFirst()
                .orElseThrow()
                .substring(TRAINED.length());
        return Files.readAllLines(Path.of(cache, "hot-methods")).stream()
                .filter(line -> line.startsWith("org/kvorum/"))
                .map(line ->
                        line.substring(0, line.indexOf('(')).replace(".", "::").replace('/', '.'))
                .toList();
    }

    private static List<String> missing(List<String> methods, Path compilations) throws IOException {
        var log = Files.readString(compilations);
        return methods.stream().filter(method -> !log.contains(method + " ")).toList();
    }
}
