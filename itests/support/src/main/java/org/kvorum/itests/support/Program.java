// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The optional programs of the tests: all but the JDK and the basic commands that {@code .ci/bare} lists. A test
 * declares them with {@link Needs}.
 */
public enum Program {
    AGE("age", "age-keygen"),
    BASH("bash"),
    CHROMIUM("chromium", "chromedriver"),
    CURL("curl"),
    /** The release that Kvorum follows. */
    ETCD("etcd", "etcdctl", "etcdutl"),
    /** An earlier release, for tests in which the version matters. */
    OLDER_ETCD("etcd", "etcdctl", "etcdutl"),
    FIREFOX("firefox-esr", "geckodriver"),
    GRADLE("gradle"),
    H2SPEC("h2spec"),
    HELM("helm"),
    JQ("jq"),
    /** Also needs a kernel that allows {@link #ISOLATION} for this user. */
    NAMESPACES("unshare", "ip"),
    NGHTTP2("nghttpx", "nghttpd"),
    NSS_TOOLS("certutil", "pk12util"),
    OPENSSL("openssl"),
    PERL("perl"),
    PROMETHEUS("prometheus", "promtool"),
    PS("ps"),
    PYTHON("python3"),
    SCRIPT("script"),
    SETPRIV("setpriv"),
    SHELLCHECK("shellcheck"),
    ZSTD("zstd");

    /** The major and minor version of {@link #ETCD}. */
    public static final String ETCD_RELEASE = "3.7";

    /** The major and minor version of {@link #OLDER_ETCD}. */
    public static final String OLDER_ETCD_RELEASE = System.getProperty("kvorum.etcd.older", "3.6");

    /** Runs the command that follows in new user, network and PID namespaces. */
    public static final List<String> ISOLATION =
            List.of("unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> executables;

    Program(String... executables) {
        this.executables = List.of(executables);
    }

    /** Returns the first executable; see {@link #path(String)}. */
    public Path path() {
        return path(executables.get(0));
    }

    /**
     * Returns the absolute path of one of the executables.
     *
     * @throws IllegalStateException if it is missing. That fails the test: without {@link Needs} it is in the default
     *     tier, where {@code .ci/run} would skip it in every build
     */
    public Path path(String executable) {
        return find(executable)
                .orElseThrow(() -> new IllegalStateException(
                        "the test lacks @Needs(Program." + this + "), and " + missing(executable)));
    }

    /**
     * Returns why this program cannot be used, or nothing if it can.
     *
     * @throws IllegalStateException if an executable is missing, and {@code -Dkvorum.programs.required} is set. Then
     *     only the kernel's refusal of {@link #NAMESPACES} can skip a test
     */
    public Optional<String> problem() {
        for (var executable : executables) {
            if (find(executable).isEmpty()) {
                if (Boolean.getBoolean("kvorum.programs.required")) {
                    throw new IllegalStateException("all programs are required, and the test " + missing(executable));
                }
                return Optional.of(missing(executable));
            }
        }
        return this == NAMESPACES && !canIsolate() ? Optional.of("needs Linux with user namespaces") : Optional.empty();
    }

    /** Returns the executable that a shell would run for this name. */
    public static Optional<Path> onPath(String executable) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, executable).toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    private Optional<Path> find(String executable) {
        return switch (this) {
            case ETCD -> etcd(ETCD_RELEASE, executable);
            case OLDER_ETCD -> etcd(OLDER_ETCD_RELEASE, executable);
            case H2SPEC -> variable("KVORUM_H2SPEC");
            default -> onPath(executable);
        };
    }

    private String missing(String executable) {
        return switch (this) {
            case ETCD, OLDER_ETCD ->
                "needs etcd: set KVORUM_ETCDS to the directory that itests/mixed/build-etcd prints";
            case H2SPEC -> "needs h2spec: set KVORUM_H2SPEC to the file that itests/wire/build-h2spec prints";
            default -> "needs " + executable + " on the PATH; .ci/install shows the packages";
        };
    }

    private static Optional<Path> variable(String name) {
        return Optional.ofNullable(System.getenv(name))
                .filter(value -> !value.isEmpty())
                .map(value -> Path.of(value).toAbsolutePath());
    }

    /** Takes the newest patch version. A wrong variable is an error, because whoever sets it wants the tests to run. */
    private static Optional<Path> etcd(String release, String executable) {
        return variable("KVORUM_ETCDS").map(directory -> {
            try (var versions = Files.newDirectoryStream(directory, release + ".*")) {
                return StreamSupport.stream(versions.spliterator(), false)
                        .max(Comparator.comparingInt(version -> Integer.parseInt(
                                version.getFileName().toString().substring(release.length() + 1))))
                        .orElseThrow(() -> new IllegalStateException(
                                directory + " has no etcd " + release + "; itests/mixed/build-etcd builds it"))
                        .resolve(executable);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read KVORUM_ETCDS=" + directory, e);
            }
        });
    }

    private static boolean canIsolate() {
        var probe = new ProcessBuilder("sh", "-c", String.join(" ", ISOLATION) + " ip link add name a type bridge");
        try {
            return probe.start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
