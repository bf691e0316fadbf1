// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.arch.Layers.Use;

final class LayersTest {
    private static final List<Bundle> BUNDLES = Bundle.all();
    private static final List<String> NAMES = BUNDLES.stream().map(Bundle::name).toList();
    private static final Layers LAYERS = Layers.of(BUNDLES);

    /** The packages that the basic bundles may use. */
    private static final Set<String> PLAIN = Set.of("java.", "org.kvorum.", "org.jspecify.", "org.osgi.annotation.");

    private static final Set<String> ON_PLAIN_JAVA = Set.of(
            "org.kvorum.bytes",
            "org.kvorum.text",
            "org.kvorum.frames",
            "org.kvorum.raft",
            "org.kvorum.command",
            "org.kvorum.concurrent",
            "org.kvorum.api.client",
            "org.kvorum.settings",
            "org.kvorum.spi",
            "org.kvorum.api");

    /** A deterministic state machine must not use clocks, threads, files or sockets. */
    private static final Set<String> IMPURE =
            Set.of("java.io", "java.net", "java.nio.channels", "java.nio.file", "java.time", "java.util.concurrent");

    @Test
    void everyDirectoryIsAKnownLayer() {
        assertThat(BUNDLES)
                .isNotEmpty()
                .allMatch(bundle -> Layers.ORDER.contains(bundle.layer()) || Layers.WRAPS.equals(bundle.layer()));
    }

    @Test
    void thePictureHasEveryBundleInItsLayer() throws IOException {
        String text = Files.readString(Bundle.ALL.resolve("../docs/internals/architecture.md"));
        int begin = text.indexOf("\ntesting ");
        var layers = text.substring(begin + 1, text.indexOf("```", begin)).split("\n(?=\\w)", -1);
        var words = Stream.of(layers)
                .map(layer -> List.of(layer.split("[\\s,]+", -1)))
                .collect(Collectors.toMap(layer -> layer.get(0), layer -> layer));
        assertThat(BUNDLES)
                .filteredOn(bundle -> !Layers.WRAPS.equals(bundle.layer()))
                .allMatch(bundle -> words.getOrDefault(bundle.layer(), List.of())
                        .contains(bundle.name().replace("org.kvorum.", "")));
    }

    @Test
    void importsOnlyPointDown() {
        assertThat(BUNDLES.stream().flatMap(LayersTest::violations)).isEmpty();
    }

    @Test
    void basicBundlesNeedOnlyJava() {
        assertThat(BUNDLES.stream()
                        .filter(bundle -> ON_PLAIN_JAVA.contains(bundle.name()))
                        .flatMap(bundle -> bundle.sources().stream())
                        .flatMap(source -> source.packagesUsed().stream()
                                .filter(used -> PLAIN.stream().noneMatch((used + ".")::startsWith))
                                .map(used -> source.path() + " uses " + used)))
                .isEmpty();
    }

    @Test
    void theClientNeedsNoServerCode() {
        var used = Stream.of("org.kvorum.client", "org.kvorum.api.client")
                .flatMap(name -> Bundle.named(name).sources().stream())
                .flatMap(source -> source.packagesUsed().stream())
                .flatMap(name -> target(name).stream());
        assertThat(used)
                .contains("org.kvorum.bytes")
                .doesNotContain("org.kvorum.api", "org.kvorum.settings", "org.kvorum.raft");
    }

    @Test
    void raftUsesNoClockThreadFileOrSocket() {
        assertThat(Bundle.named("org.kvorum.raft").sources().stream()
                        .flatMap(source -> source.packagesUsed().stream()
                                .filter(used ->
                                        IMPURE.stream().anyMatch(banned -> (used + ".").startsWith(banned + ".")))
                                .map(used -> source.path() + " uses " + used)))
                .isEmpty();
    }

    @Test
    void theNetworkServerKnowsNothingOfEtcd() throws IOException {
        var ofEtcd = Set.of("org.kvorum.api.member", "org.kvorum.command", "org.kvorum.proto", "com.google.protobuf");
        var sources = Bundle.named("org.kvorum.http").sources();
        assertThat(sources).isNotEmpty();
        for (var source : sources) {
            assertThat(source.packagesUsed())
                    .as("%s", source.path())
                    .noneMatch(used -> ofEtcd.stream().anyMatch(used::startsWith));
            // also in texts and comments
            assertThat(Files.readString(source.path()))
                    .doesNotContainIgnoringCase("etcd")
                    .doesNotContain("ErrorCode");
        }
    }

    @Test
    void theServerKnowsFeaturesOnlyAsExtensions() {
        var sources = Bundle.named("org.kvorum.server").sources();
        assertThat(sources).isNotEmpty();
        for (var source : sources) {
            assertThat(source.packagesUsed())
                    .as("%s", source.path())
                    .noneMatch(used -> used.matches(".*\\.(repair|backup)(\\..*)?"));
        }
    }

    @Test
    void bundlesUseOnlyLowerLayers() {
        assertThat(LAYERS.allowed(new Use("org.kvorum.rpc", "org.kvorum.bytes")))
                .isTrue();
        assertThat(LAYERS.allowed(new Use("org.kvorum.api", "org.kvorum.raft"))).isTrue();
        assertThat(LAYERS.allowed(new Use("org.kvorum.api", "org.kvorum.mvcc"))).isFalse();
        assertThat(LAYERS.allowed(new Use("org.kvorum.mvcc", "org.kvorum.lease")))
                .isFalse();
        assertThat(LAYERS.allowed(new Use("org.kvorum.storage.xodus", "org.kvorum.storage.memory")))
                .isFalse();
        assertThat(LAYERS.allowed(new Use("org.kvorum.unheard.of", "org.kvorum.bytes")))
                .isFalse();
    }

    @Test
    void aWrapIsUsedOnlyByItsUsersAndTheContractTestsByNoBundle() {
        assertThat(LAYERS.allowed(new Use("org.kvorum.storage.xodus", "org.kvorum.xodus")))
                .isTrue();
        assertThat(LAYERS.allowed(new Use("org.kvorum.server", "org.kvorum.xodus")))
                .isFalse();
        assertThat(LAYERS.allowed(new Use("org.kvorum.rpc", "org.kvorum.storage.contract")))
                .isFalse();
        assertThat(LAYERS.allowed(new Use("org.kvorum.storage.contract", "org.kvorum.api")))
                .isTrue();
    }

    @Test
    void packageBelongsToTheBundleWithTheLongestName() {
        List<String> names = List.of("org.kvorum.storage", "org.kvorum.storage.xodus");
        assertThat(Bundle.owner(names, "org.kvorum.storage.xodus")).contains("org.kvorum.storage.xodus");
        assertThat(Bundle.owner(names, "org.kvorum.storage.xodusother")).contains("org.kvorum.storage");
        assertThat(Bundle.owner(names, "org.kvorum.stor")).isEmpty();
    }

    private static Stream<String> violations(Bundle bundle) {
        return bundle.sources().stream()
                .flatMap(source -> source.packagesUsed().stream()
                        .flatMap(used -> target(used).stream())
                        .filter(to -> !LAYERS.allowed(new Use(bundle.name(), to)))
                        .map(to -> source.path() + " uses " + to));
    }

    /** If no bundle contains the package, return it unchanged, so that the test fails with its name. */
    private static Optional<String> target(String used) {
        if ((used + ".").startsWith("org.kvorum.")) {
            return Optional.of(Bundle.owner(NAMES, used).orElse(used));
        }
        return Layers.WRAPPED.entrySet().stream()
                .filter(wrapped -> (used + ".").startsWith(wrapped.getKey() + "."))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
