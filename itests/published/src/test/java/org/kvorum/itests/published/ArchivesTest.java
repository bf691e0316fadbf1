// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the archive and the Debian package without installing them. */
final class ArchivesTest {
    /** {@code project.build.outputTimestamp} */
    private static final Instant BUILT = Instant.parse("2026-01-01T00:00:00Z");

    private static List<TarEntry> archive = List.of();
    private static List<TarEntry> laidDown = List.of();
    private static List<TarEntry> control = List.of();

    @BeforeAll
    static void read() throws Exception {
        archive = TarEntry.ofGzip(Distribution.packed(".tar.gz"));
        laidDown = TarEntry.ofDebian(Distribution.packed(".deb"), "data");
        control = TarEntry.ofDebian(Distribution.packed(".deb"), "control");
    }

    @Test
    void archiveHasOneDirectoryWithTheProgramAndTheReadme() {
        var top = archive.get(0).name();
        assertThat(top).matches("kvorum-[0-9][^/]*/");
        assertThat(archive).allMatch(entry -> entry.name().startsWith(top));
        assertThat(names(archive))
                .contains(
                        top + "LICENSE",
                        top + "README.md",
                        top + "bin/kvorum",
                        top + "bin/kvorum.cmd",
                        top + "bin/kvorumutl",
                        top + "conf/kvorum.yml",
                        top + "docs/operate/cluster.md",
                        top + "index.xml",
                        top + "karaf/bin/setenv",
                        top + "lib/kvorum.jar",
                        top + "plugins/README",
                        top + "systemd/kvorum.service");
        assertThat(archive).noneMatch(entry -> entry.name().contains("/cache/"));
    }

    @Test
    void pagesLinkOnlyToFilesThatAreShipped() {
        var link = Pattern.compile("\\]\\(([^)#:]+)[)#]");
        for (var entries : List.of(archive, laidDown)) {
            var shipped = entries.stream()
                    .map(entry -> Path.of(entry.name()).normalize())
                    .toList();
            var targets = entries.stream()
                    .filter(entry -> entry.name().endsWith(".md"))
                    .flatMap(page -> link.matcher(new String(page.content().array(), StandardCharsets.UTF_8))
                            .results()
                            .map(found -> Path.of(page.name())
                                    .resolveSibling(found.group(1))
                                    .normalize()));
            assertThat(targets).isNotEmpty().isSubsetOf(shipped);
        }
    }

    @Test
    void bothHaveEveryBundleOfTheDistribution() throws Exception {
        var home = Distribution.HOME;
        for (var directory : List.of("backup", "bundle", "lib/aarch64", "platform")) {
            try (var jars = Files.newDirectoryStream(home.resolve(directory))) {
                for (var jar : jars) {
                    var bytes = Files.readAllBytes(jar);
                    assertThat(contentOf(archive, "/" + home.relativize(jar))).isEqualTo(bytes);
                    assertThat(contentOf(laidDown, "/" + home.relativize(jar))).isEqualTo(bytes);
                }
            }
        }
    }

    /**
     * The archives are reproducible: the same jars give the same bytes, on any machine, by any user and at any time.
     */
    @Test
    void contentIsIndependentOfTheBuilderAndTheTime() {
        for (var entries : List.of(archive, laidDown, control)) {
            assertThat(entries).isNotEmpty().allSatisfy(entry -> {
                assertThat(entry.modified()).as("time of %s", entry).isEqualTo(BUILT);
                assertThat(entry.user()).as("owner of %s", entry).isZero();
                assertThat(entry.group()).as("group of %s", entry).isZero();
            });
        }
    }

    @Test
    void onlyProgramsMayBeRunAndOnlyRootReadsTheSettings() {
        for (var entries : List.of(archive, laidDown)) {
            assertThat(entries).filteredOn(entry -> entry.target().isEmpty()).allSatisfy(entry -> {
                var ofData = entry.name().startsWith("./etc/") ? "rw-------" : "rw-r--r--";
                assertThat(entry.permissions())
                        .as("%s", entry)
                        .isEqualTo(
                                entry.isDirectory()
                                                || entry.name()
                                                        .matches(
                                                                ".*/(bin/.*|update.d/kvorum|runtime/lib/(jexec|jspawnhelper))")
                                        ? "rwxr-xr-x"
                                        : ofData);
            });
        }
    }

    @Test
    void packageLinksItsProgramsFromThePath() {
        var programs = names(laidDown).stream()
                .filter(name -> name.matches("\\./usr/share/kvorum/bin/[^/]+"))
                .map(name -> name.substring(name.lastIndexOf('/') + 1))
                .toList();
        assertThat(programs).contains("kvorum");
        for (var program : programs) {
            assertThat(entry(laidDown, "./usr/bin/" + program).target()).isEqualTo("../share/kvorum/bin/" + program);
        }
    }

    @Test
    void packageHasAManPageAndACompletionForEachProgram() throws Exception {
        var flags = Map.of("kvorum", "--backup-to", "kvorumctl", "--peer-urls", "kvorumutl", "--skip-hash-check");
        for (var program : flags.entrySet()) {
            var page = contentOf(laidDown, "/usr/share/man/man1/" + program.getKey() + ".1.gz");
            try (var text = new GZIPInputStream(new ByteArrayInputStream(page))) {
                assertThat(new String(text.readAllBytes(), StandardCharsets.UTF_8))
                        .startsWith(".TH ")
                        .contains(program.getValue().replace("-", "\\-"));
            }
            var completion = contentOf(laidDown, "/usr/share/bash-completion/completions/" + program.getKey());
            assertThat(new String(completion, StandardCharsets.UTF_8)).contains("complete -", program.getValue());
        }
    }

    @Test
    void unitsOfThePackageUseItsPlacesAndItsUser() {
        for (var unit : List.of("kvorum.service", "kvorum@.service")) {
            assertThat(new String(contentOf(laidDown, "/usr/lib/systemd/system/" + unit), StandardCharsets.UTF_8))
                    .contains("ExecStart=/usr/bin/kvorum\n", "User=kvorum\n", "EnvironmentFile=", "/etc/kvorum/")
                    .contains("StateDirectory=", "KVORUM_CACHE_DIR=/var/cache/", "ETCD_SHELL_SOCKET=true\n")
                    // all that a dynamic user implies
                    .contains("\nProtectSystem=strict\n", "\nProtectHome=read-only\n", "\nPrivateTmp=yes\n")
                    .contains("\nNoNewPrivileges=yes\n", "\nRestrictSUIDSGID=yes\n", "\nRemoveIPC=yes\n")
                    .doesNotContain("DynamicUser", "/opt/", "/etc/default", "create-caches", "ETCD_AUTO_REPAIR");
        }
        assertThat(text("conffiles")).isEqualTo("/etc/ca-certificates/update.d/kvorum\n/etc/kvorum/kvorum.env\n");
        assertThat(names(laidDown)).contains("./etc/kvorum/kvorum.env");
    }

    /** systemd.unit(5): by default, the sixth start in ten seconds ends all restarts. The key belongs in [Unit]. */
    @Test
    void unitsNeverStopRestartingAMember() {
        for (var unit : List.of("kvorum.service", "kvorum@.service")) {
            assertThat(new String(contentOf(laidDown, "/usr/lib/systemd/system/" + unit), StandardCharsets.UTF_8))
                    .containsSubsequence("[Unit]", "\nStartLimitIntervalSec=0\n", "[Service]", "\nRestart=on-failure\n")
                    .contains("\nRestartSec=1\n", "\nTimeoutStartSec=infinity\n");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "The units are for Linux.")
    void unitsRefuseDirectoriesThatSystemdDeletes() throws Exception {
        for (var unit : List.of("kvorum.service", "kvorum@.service")) {
            var script = new String(contentOf(laidDown, "/usr/lib/systemd/system/" + unit), StandardCharsets.UTF_8)
                    .replaceFirst("(?s).*\nExecStartPre=/bin/sh -c '([^']*)'.*", "$1")
                    .replace("$$", "$");
            assertThat(script).doesNotContain("[Service]");
            for (var variable : List.of("ETCD_DATA_DIR=", "ETCD_WAL_DIR=", "ETCD_BACKUP_TO=file://")) {
                for (var path : List.of("/tmp", "/tmp/a", "/var//tmp/a/", "/tmp2", "/srv/tmp", "/var/lib/kvorum")) {
                    var check = new ProcessBuilder("env", variable + path, "sh", "-c", script).start();
                    boolean deleted =
                            Path.of(path).startsWith("/tmp") || Path.of(path).startsWith("/var/tmp");
                    assertThat(check.waitFor()).as("%s%s", variable, path).isEqualTo(deleted ? 1 : 0);
                }
            }
        }
    }

    @Test
    void packageCreatesTheJvmCachesAtInstallationAndForANewJdk() {
        assertThat(laidDown).noneMatch(entry -> entry.name().contains("/lib/cache"));
        assertThat(text("postinst")).contains("kvorum create-caches", "triggered", "--reuid kvorum-training");
        assertThat(text("triggers")).contains("interest-noawait /usr/lib/jvm");
    }

    @Test
    void packageTrustsTheCasOfTheServerAndNotThoseOfTheBuilder() {
        assertThat(laidDown).noneMatch(entry -> entry.name().endsWith("/cacerts"));
        assertThat(names(laidDown)).contains("./etc/ca-certificates/update.d/kvorum");
        assertThat(text("postinst")).contains("/etc/ca-certificates/update.d/kvorum");
    }

    @Test
    void packageHasThePagesOfAllShelves() {
        assertThat(names(laidDown))
                .contains("./usr/share/doc/kvorum/README.md", "./usr/share/doc/kvorum/operate/cluster.md");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "The runtime is made from the JDK of the build.")
    void packageHasAJavaAndMakesItsUser() {
        assertThat(new String(contentOf(laidDown, "/usr/share/kvorum/runtime/release"), StandardCharsets.UTF_8))
                .contains("JAVA_VERSION=\"" + Runtime.version().feature());
        assertThat(text("control"))
                .contains("Package: kvorum\n")
                .containsPattern("Architecture: (amd64|arm64)\n")
                .doesNotContainPattern("Depends: .*(jdk|java)")
                .containsPattern("Maintainer: .* <.+@.+>\n")
                .contains("Homepage: https://")
                .containsPattern("Version: [0-9][^-\n]*\n");
        assertThat(text("postinst")).startsWith("#!/bin/sh\n").contains("adduser --quiet --system");
        for (var script : List.of("postinst", "prerm", "postrm")) {
            assertThat(entry(control, "./" + script).permissions()).isEqualTo("rwxr-xr-x");
        }
    }

    private static String text(String name) {
        return new String(entry(control, "./" + name).content().array(), StandardCharsets.UTF_8);
    }

    private static byte[] contentOf(List<TarEntry> entries, String end) {
        return found(entries, name -> name.endsWith(end), end).content().array();
    }

    private static TarEntry entry(List<TarEntry> entries, String path) {
        return found(entries, path::equals, path);
    }

    private static TarEntry found(List<TarEntry> entries, Predicate<String> wanted, String what) {
        return entries.stream()
                .filter(entry -> wanted.test(entry.name()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + what));
    }

    private static Set<String> names(List<TarEntry> entries) {
        return entries.stream().map(TarEntry::name).collect(Collectors.toSet());
    }
}
