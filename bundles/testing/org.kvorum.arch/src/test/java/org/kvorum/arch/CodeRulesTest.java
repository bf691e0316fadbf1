// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rules for the code of all bundles that the compiler does not check. */
final class CodeRulesTest {
    /** A static field that is not final, or whose value is a thread-local, an atomic or a mutable collection. */
    private static final Pattern MUTABLE_STATIC =
            Pattern.compile("(?<!import )\\bstatic (?!final |class |enum |interface |record )[^(={;]*[=;]"
                    + "|\\bstatic final (ThreadLocal|Atomic(?!\\w*Updater)|MemoryBudget)"
                    + "|\\bstatic final [^(={;]*=\\s*new \\w*(List|Map|Set|Deque|Queue)<>\\(\\)");

    /** The classes that may have one, and why. */
    private static final Map<String, String> WITH_MUTABLE_STATICS = Map.of(
            "Setting",
            "its table is filled only while the class is initialized",
            "ApiMethod",
            "its table is filled only while the class is initialized",
            "SystemEnvironment",
            "a process has one heap",
            "FreePorts",
            "the servers of a process must not get the same port",
            "PageBuffer",
            "a pool of scratch buffers",
            "ResponseBuffers",
            "counts leaks for the tests");

    private static final Pattern UNWRAPPING = Pattern.compile("instanceof (Completion|Execution)Exception");

    /** {@code UnexpectedErrors} is below {@code api}, and also looks into the wrappers of Netty. */
    private static final Set<String> UNWRAPPERS = Set.of("Futures", "UnexpectedErrors");

    @Test
    void membersOfOneProcessShareNoMutableStatics() {
        assertThat(classesWith(MUTABLE_STATIC)).containsExactlyInAnyOrderElementsOf(WITH_MUTABLE_STATICS.keySet());
        assertThat(List.of("private static volatile Tracer tracer;", "static int count = 0;"))
                .allMatch(MUTABLE_STATIC.asPredicate());
    }

    @Test
    void onlyFuturesUnwrapsFailures() {
        assertThat(classesWith(UNWRAPPING)).containsExactlyInAnyOrderElementsOf(UNWRAPPERS);
    }

    /** These methods also return {@code false} after an error. Use {@code Disk}, or {@code Files.notExists}. */
    @Test
    void noDecisionAboutDataTakesAnErrorForAMissingFile() {
        var lossy = Pattern.compile("\\bFiles(\\.|::)(exists|isDirectory|isRegularFile)\\b");

        assertThat(Stream.of(
                                "api",
                                "spi",
                                "env.system",
                                "wal",
                                "storage",
                                "storage.bbolt",
                                "storage.xodus",
                                "storage.rocksdb",
                                "server",
                                "repair",
                                "backup")
                        .flatMap(name -> Bundle.named("org.kvorum." + name).sources().stream())
                        .filter(source -> lossy.matcher(source.code()).find())
                        .map(source -> source.path().getFileName().toString()))
                .as("only the check for /proc")
                .containsExactly("Descriptors.java");
    }

    /** The components runtime tries constructors in any order, and logs an error for each one that does not fit. */
    @Test
    void aComponentHasAtMostOneConstructorWithParameters() {
        var constructor = "\\n    public \\1\\((?!\\))";
        var two = Pattern.compile(
                "(?s)\\n@Component\\b.*?\\npublic final class (\\w+).*?" + constructor + ".*?" + constructor);
        assertThat(classesWith(two)).isEmpty();
        assertThat("\n@Component\npublic final class A {\n    public A(B b) {}\n    public A(C c) {}")
                .containsPattern(two);
    }

    /** If a reference disappears while a constructor runs, Felix SCR drops the instance without deactivating it. */
    @Test
    void aComponentWithReferencesStartsInAnActivateMethod() {
        var onlyAConstructor = Pattern.compile("(?s)\\A(?=.*@Reference)(?=.*@Deactivate)(?!.*@Activate\\s+void )");
        assertThat(classesWith(onlyAConstructor))
                .as("the first starts nothing, and the reference of the last is the launcher")
                .containsExactlyInAnyOrder("ShellSessions", "GofailComponent");
    }

    /** A plugin that delegates to a built-in one may wrap the arguments. */
    @Test
    void noArgumentOfTheSpiIsCastToItsImplementation() {
        var types = "(Environment|MemberDiscoveryRequest)";
        assertThat(classesWith(Pattern.compile("\\(" + types + "\\) \\w|instanceof " + types + "\\b")))
                .as("it selects one of its own parts by type")
                .containsExactly("MemberParts");
    }

    @Test
    void onlyTheRunningMemberKnowsTheAssembly() {
        assertThat(classesWith(Pattern.compile("\\bMemberAssembly\\b")))
                .containsExactlyInAnyOrder("MemberAssembly", "RunningMember");
    }

    @Test
    void thePackagesOfTheServerHaveNoCycles() {
        var server = Bundle.named("org.kvorum.server");
        var uses = new TreeMap<String, Set<String>>();
        for (var source : server.sources()) {
            var name = server.main()
                    .relativize(source.path().getParent())
                    .toString()
                    .replace('/', '.');
            uses.computeIfAbsent(name, absent -> new TreeSet<>()).addAll(source.packagesUsed());
        }
        assertThat(uses).isNotEmpty();
        uses.forEach((name, used) -> used.remove(name));
        // Take away packages that use none of the remaining ones. What stays is in a cycle, or uses one.
        for (int round = uses.size(); round > 0; round--) {
            uses.values().forEach(used -> used.retainAll(uses.keySet()));
            uses.values().removeIf(Set::isEmpty);
        }
        assertThat(uses).isEmpty();
    }

    private static Stream<String> classesWith(Pattern pattern) {
        return Bundle.all().stream()
                .flatMap(bundle -> bundle.sources().stream())
                .filter(source -> pattern.matcher(source.code()).find())
                .map(source -> source.path().getFileName().toString().replace(".java", ""));
    }
}
