// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.trust;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.settings.MemberSettings;
import org.kvorum.support.trust.GuardedFiles;
import org.kvorum.support.trust.TrustedPaths;

/** Compares the rule for a data directory with what the kernel lets another user do, for pairs of owners and modes. */
@Tag("full")
@Needs(Program.SETPRIV)
class TrustedPathsTest {
    private static final int ATTACKER = 4001;
    private static final int GROUP = 4100;
    private static final List<String> LEVELS = List.of("parent", "data", "member", "kvorum", "config", "a.config");

    private record Access(int owner, int group, int mode) {}

    private static final Access CLOSED = new Access(0, 0, 0755);
    private static final List<Access> SAFE =
            List.of(CLOSED, new Access(0, 0, 0700), new Access(0, 0, 0775), new Access(0, GROUP, 02775));
    private static final List<Access> OPEN = List.of(
            new Access(0, 0, 0777),
            new Access(0, 0, 0766),
            new Access(0, 0, 01777),
            new Access(0, GROUP, 02777),
            new Access(ATTACKER, ATTACKER, 0755),
            new Access(ATTACKER, ATTACKER, 0775),
            new Access(ATTACKER, ATTACKER, 01777));

    /** Prints each tree in which it owns or may write an entry. The sticky bit protects the entries of a parent. */
    private static final String ATTACK = """
            for tree in *; do
                path=$tree
                for name in %s; do
                    path=$path/$name
                    if [ -O $path ]; then echo $tree; fi
                    case $name in *config) ;; *) [ ! -k $path ] || continue ;; esac
                    if [ -w $path ] && [ -x $path -o -f $path ]; then echo $tree; fi
                done
            done
            """.formatted(String.join(" ", LEVELS));

    @Test
    void noStoreThatAnotherUserCouldHaveWrittenIsTrusted(@TempDir Path directory, @TempDir Path home) throws Exception {
        assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
        Files.setAttribute(directory, "unix:mode", 0755);
        var kinds = new ArrayList<>(SAFE);
        kinds.addAll(OPEN);
        var trees = new ArrayList<List<Access>>();
        for (int first = 0; first < LEVELS.size(); first++) {
            for (int second = first + 1; second < LEVELS.size(); second++) {
                for (var a : kinds) {
                    for (var b : kinds) {
                        var tree = new ArrayList<>(Collections.nCopies(LEVELS.size(), CLOSED));
                        tree.set(first, a);
                        tree.set(second, b);
                        create(directory.resolve(String.valueOf(trees.size())), tree);
                        trees.add(tree);
                    }
                }
            }
        }
        var writable = attack(directory);
        assertThat(writable).isNotEmpty();

        var trust = new TrustedPaths(home);
        for (int i = 0; i < trees.size(); i++) {
            var data = directory.resolve(i + "/parent/data");
            var unsafe = trust.forData().whyTreeIsUnsafe(data.resolve("member/kvorum/config"));
            if (writable.contains(String.valueOf(i))) {
                assertThat(unsafe).as("%s", trees.get(i)).isPresent();
            } else if (SAFE.containsAll(trees.get(i))) {
                assertThat(unsafe).as("%s", trees.get(i)).isEmpty();
            }
            OpenDataDirectory.inspect(new MemberSettings(Map.of("data-dir", data.toString())), trust)
                    .protect();
            if (trees.get(i).stream().anyMatch(access -> access.owner() == ATTACKER)) {
                assertThat(trust.forData().whyTreeIsUnsafe(data.resolve("member/kvorum/config")))
                        .as("after closing %s", trees.get(i))
                        .isPresent();
            }
        }
    }

    /** With the setgid bit, and on macOS without it, a new file gets the group of its directory. */
    @ParameterizedTest
    @ValueSource(ints = {0777, 02777})
    void closingADirectoryDoesNotMakeAFileOfItsGroupTrusted(int mode, @TempDir Path directory, @TempDir Path home)
            throws IOException {
        assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
        var planted = new Access(ATTACKER, GROUP, 02775);
        create(directory.resolve("a"), List.of(CLOSED, new Access(0, GROUP, mode), planted, planted, planted, planted));
        var data = directory.resolve("a/parent/data");
        var trust = new TrustedPaths(home);

        OpenDataDirectory.inspect(new MemberSettings(Map.of("data-dir", data.toString())), trust)
                .protect();

        assertThat(trust.forData().whyTreeIsUnsafe(data.resolve("member/kvorum/config")))
                .isPresent();
    }

    /**
     * Each row builds {@code parent/data/member}, in which {@code kvorum} may be a link to {@code disk}. The columns
     * are whether its configurations are safe, whether the data directory is assigned to 4002, whether the member uses
     * the link, and whether a write below it happens if the link appears while the member runs.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            all root's                      | true  | false | true  | true  | link 0
            a service account               | false | true  | true  | true  | chown -R 4002 parent/data; link 4002
            a link of its earlier account   | false | true  | false | true  | chown -R 4002 parent/data; link 4003
            a link to its owner's directory | false | false | true  | true  | chmod 777 $M; chown 4001 disk; link 4001
            a group with its earlier user   | true  | true  | true  | true  | chown 4002 $M; chgrp -R 4100 parent/data; chmod 2775 parent/data $M; link 4002:4100
            an open member directory        | false | false | false | false | chmod 777 $M; link 4001
            an open data directory          | false | false | false | false | chmod 777 parent/data; chown 4002 $M; link 4002
            created in a sticky parent      | false | false | false | false | chmod 1777 parent; chown -R 4002 parent/data; link 4002
            root's in a sticky parent       | true  | false | true  | true  | chmod 1777 parent; link 0
            root's link in an open parent   | false | false | true  | true  | chmod 777 parent; link 0
            """)
    void decidesByOwnersAndModes(
            String name,
            boolean safe,
            boolean assigned,
            boolean followed,
            boolean written,
            String setUp,
            @TempDir Path directory,
            @TempDir Path home)
            throws Exception {
        assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
        var script = """
                umask 022; chmod 755 .; M=parent/data/member; mkdir -p $M disk; touch disk/old
                link() { ln -s "$PWD/disk" $M/kvorum; chown -h $1 $M/kvorum; }
                """ + setUp;
        assertThat(new ProcessBuilder("sh", "-ec", script)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        var data = directory.resolve("parent/data");
        var link = data.resolve("member/kvorum");
        var trust = new TrustedPaths(home).forData();
        var user = data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("4002");

        assertThat(trust.whyUnsafe(link).isEmpty()).as("safe").isEqualTo(safe);
        assertThat(TrustedPaths.isAssignedTo(data, user)).as("assigned").isEqualTo(assigned);
        assertThat(trust.mayFollow(link, data)).as("followed").isEqualTo(followed);
        List<ThrowingCallable> changes = List.of(
                () -> GuardedFiles.open(link.resolve("new"), Set.of(CREATE, WRITE))
                        .close(),
                () -> GuardedFiles.rename(link.resolve("old"), link.resolve("renamed")),
                () -> GuardedFiles.delete(link.resolve("renamed")),
                () -> GuardedFiles.createDirectories(link.resolve("a/b")));
        for (var change : changes) {
            if (written) {
                assertThatCode(change).doesNotThrowAnyException();
            } else {
                assertThatCode(change).hasMessageContaining("chown -h root " + link);
            }
        }
        assertThat(directory.resolve("disk").toFile().list())
                .containsExactlyInAnyOrder(written ? new String[] {"a", "new"} : new String[] {"old"});
    }

    private static void create(Path root, List<Access> tree) throws IOException {
        var path = Files.createDirectory(root);
        Files.setAttribute(path, "unix:mode", 0755);
        for (int i = 0; i < LEVELS.size(); i++) {
            path = path.resolve(LEVELS.get(i));
            var created = i + 1 < LEVELS.size() ? Files.createDirectory(path) : Files.createFile(path);
            Files.setAttribute(created, "unix:uid", tree.get(i).owner());
            Files.setAttribute(created, "unix:gid", tree.get(i).group());
            Files.setAttribute(created, "unix:mode", tree.get(i).mode());
        }
    }

    private static Set<String> attack(Path directory) throws IOException, InterruptedException {
        var process = new ProcessBuilder(
                        "setpriv", "--reuid=" + ATTACKER, "--regid=" + ATTACKER, "--clear-groups", "sh", "-c", ATTACK)
                .directory(directory.toFile())
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return Set.copyOf(output.lines().toList());
    }
}
