// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.ShellClient;
import org.kvorum.itests.support.ShortLived;

/**
 * Members on data directories that other users own or can write to. They must serve, but must not load what those users
 * could have written, follow their links, or let them pose as the shell. The user 4001 is the attacker, 4002 and 4003
 * run members, and 4100 is their group. {@code TrustedPathsTest} searches all combinations of owners and modes.
 */
@Tag("full")
@Needs(Program.SETPRIV)
class OpenDataDirectoryTest {
    private static final String QUOTA = "123456789";
    private static final String FUNCTIONS = """
            as() { user=$1 && shift && setpriv --reuid=$user --regid=$user --groups=4100 "$@"; }
            attacker() { setpriv --reuid=4001 --regid=4001 --clear-groups sh -ec "$1"; }
            """;

    /** Has a data directory with a key and a stored configuration. */
    @TempDir
    private static Path template;

    @TempDir
    private Path directory;

    @BeforeAll
    static void createTemplate() throws Exception {
        assumeTrue(
                run(template, "attacker 'test -x " + bin("kvorum") + "' && echo yes || true")
                        .equals("yes\n"),
                "needs root, and a distribution that other users can read");
        try (var member = member(template, 0)) {
            member.start();
            try (var shell = new ShellClient(template.resolve("data"))) {
                shell.await("put k v", "OK\n"::equals);
                assertThat(shell.run("config set quota-backend-bytes " + QUOTA)).contains(QUOTA);
            }
            member.terminate();
        }
        run(template, "chmod -R a+rX .");
    }

    @BeforeEach
    void open() throws Exception {
        run(directory, "chmod 755 .");
    }

    /** A stored configuration can install any bundle. The one here only sets the quota. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            renamed in an open directory | 0    | false | mkdir -m 777 data; attacker "cp -r $T/member data"
            open tree                    | 0    | false | cp -r $T data; chmod -R a+rwX data
            created in a sticky parent   | 0    | false | chmod 1777 .; attacker "cp -r $T data"
            file of another user         | 0    | false | cp -r $T data; find data -name \\*.config -exec chown 4001 {} +
            root for a service account   | 0    | false | cp -r $T data; chown -R 4002 data; chmod -R go= data
            emptyDir                     | 4002 | false | mkdir -m 777 data; as 4002 cp -r $T/member data
            open, of an earlier user     | 4003 | false | cp -r $T data; chown -R 4002 data; chmod -R a+rwX data
            parent that it cannot list   | 4002 | false | cp -r $T data; chown -R 4002 data; chown 4003 .; chmod 711 .
            fsGroup with another user    | 4003 | true  | cp -r $T data; chown -R 4002:4100 data; chown 0 data; chmod -R g+rwXs data
            service account              | 4002 | true  | cp -r $T data; chown -R 4002 data; chmod -R go= data
            """)
    void servesAndLoadsOnlyTrustedConfigurations(String name, int user, boolean trusted, String setUp)
            throws Exception {
        run(directory, "T=" + template.resolve("data") + "\n" + setUp);
        try (var member = member(directory, user)) {
            member.start();
            try (var shell = new ShellClient(directory.resolve("data"))) {
                shell.await("get k ; put k v", "k\nv\nOK\n"::equals);
                // This also applies the stored configuration, which it extends.
                assertThat(shell.run("config set snapshot-count 777")).contains("777");
                assertThat(shell.run("config get quota-backend-bytes").contains(QUOTA))
                        .as("the stored configuration is in effect")
                        .isEqualTo(trusted);
            }
            assertThat(member.log())
                    .allMatch(line -> JsonParser.parseString(line).isJsonObject())
                    .filteredOn(line -> line.contains("ignoring the stored configurations"))
                    .hasSize(trusted ? 0 : 1)
                    .allMatch(line -> line.contains("chown -R") && line.contains("chmod -R o-w"));
        }
    }

    @Test
    void otherUsersCannotRenameTheMemberDirectoryOrOpenTheShell() throws Exception {
        run(directory, "mkdir -m 777 data");
        try (var member = member(directory, 0)) {
            member.start();
            new ShellClient(directory.resolve("data")).close();
            assertThat(run(directory, "attacker 'mv data/member data/old' || true"))
                    .contains("Permission denied");

            run(directory, "chmod -R a+rwX data");
            assertThat(run(directory, "attacker '" + shell("put k v") + "' || true"))
                    .contains("only root and the member's user");
        }
    }

    @ParameterizedTest(name = "to {0}")
    @ValueSource(strings = {"file", "directory", "missing"})
    void linksOfOtherUsersAreNotFollowed(String target) throws Exception {
        var listing = "find victim -printf '%p %m %s %T@\\n' | sort";
        var before = run(directory, """
                mkdir -p victim/directory && echo secret | tee victim/file >victim/directory/file && chmod 1777 .
                attacker 'mkdir -p data/member/kvorum data/member/snap data/quarantine && cd data/member
                for name in lock format engine times events finding restored shell config scratch index.hint \\
                    bbolt-0000000000000003 xodus; do
                    ln -s %1$s kvorum/$name && ln -s %1$s kvorum/$name.tmp
                done
                ln -s %1$s snap/db.tmp.1 && ln -s %1$s snap/0000000000000009.snap.db
                [ -e %1$s ] || ln -s %1$s snap/db'
                """.formatted(directory.resolve("victim").resolve(target)) + listing);
        try (var member = member(directory, 0)) {
            member.start();
            try (var shell = new ShellClient(directory.resolve("data"))) {
                shell.await("put k v", "OK\n"::equals);
                // while it runs
                run(directory, """
                        cd data/member/kvorum
                        attacker 'for name in times events engine; do ln -sfn %s $name.tmp; done'
                        """.formatted(directory.resolve("victim").resolve(target)));
                shell.run("storage switch xodus");
                shell.await("storage status --json", shown -> shown.contains("\"value\":\"xodus\""));
            }
            member.terminate();
        }
        assertThat(run(directory, listing)).isEqualTo(before);
    }

    @Test
    void linksOfAServiceAccountToItsOwnDataAreFollowed() throws Exception {
        run(directory, """
                cp -r %s data && mkdir disk && mv data/member/wal data/member/snap/db data/member/kvorum disk
                ln -s "$PWD/disk/wal" "$PWD/disk/kvorum" data/member && ln -s "$PWD/disk/db" data/member/snap
                chown -R 4002 data disk && chown 0 disk/kvorum
                """.formatted(template.resolve("data")));
        try (var member = member(directory, 0)) {
            member.start();
            try (var shell = new ShellClient(directory.resolve("data"))) {
                shell.await("get k ; put k v", "k\nv\nOK\n"::equals);
            }
            assertThat(directory.resolve("data/member/snap/db")).isSymbolicLink();
            assertThat(directory.resolve("data/member/kvorum")).isSymbolicLink();
        }
    }

    /** As after a {@code chown} that has left out the link. */
    @Test
    void aLinkOfAnEarlierAccountIsRefusedWithItsRepair() throws Exception {
        run(directory, """
                cp -r %s data && mv data/member/kvorum disk && ln -s "$PWD/disk" data/member/kvorum
                chown -R 4002 data disk && chown -h 4003 data/member/kvorum
                """.formatted(template.resolve("data")));
        var repair = "chown -h root " + directory.resolve("data/member/kvorum");

        assertRefusedWithoutChanges(4002, repair);

        run(directory, repair);
        try (var member = member(directory, 4002)) {
            member.start();
            try (var shell = new ShellClient(directory.resolve("data"))) {
                shell.await("get k", "k\nv\n"::equals);
            }
        }
    }

    @Test
    void anOpenDirectoryInANewerFormatIsNotChanged() throws Exception {
        run(directory, """
                cp -r %s data && chmod 777 data data/member/kvorum && echo 2 >data/member/kvorum/format
                attacker 'ln -s /nowhere data/member/kvorum/times.tmp'
                """.formatted(template.resolve("data")));

        assertRefusedWithoutChanges(0, "format");
    }

    @Test
    void anOpenDirectoryWithoutItsDatabaseIsNotChanged() throws Exception {
        run(directory, """
                cp -r %s data && rm -r data/member/kvorum/config && chmod 777 data
                echo garbage >data/member/snap/db
                """.formatted(template.resolve("data")));
        assertRefusedWithoutChanges(0, "db");
    }

    @Test
    void aStoreThatIsReplacedByALinkRedirectsNoWrite() throws Exception {
        run(directory, "mkdir victim && chmod 1777 . && attacker 'mkdir -p data/member/kvorum'");
        try (var member = member(directory, 0)) {
            var flags = new ArrayList<>(member.flags());
            flags.addAll(List.of("--storage-engine=xodus", "--backend-batch-limit=1"));
            member.setFlags(flags);
            member.start();
            run(directory, "attacker 'cd data/member/kvorum && mv xodus moved && ln -s ../../../victim xodus'");
            // Xodus begins a new file after 16 MiB.
            var url = flags.stream()
                    .filter(flag -> flag.startsWith("--listen-client-urls="))
                    .findAny()
                    .orElseThrow();
            var ctl = bin("kvorumctl") + url.replace("--listen-client-urls=", " --endpoints=");
            run(directory, "for i in $(seq 14); do yes | head -c 1400000 | " + ctl + " put k || true; done");
            member.terminate();
        }
        assertThat(directory.resolve("victim")).isEmptyDirectory();
        assertThat(run(directory, "ls data/member/kvorum/moved/*.xd").lines()).hasSizeGreaterThan(1);
    }

    private void assertRefusedWithoutChanges(int user, String reason) throws Exception {
        var listing = "find data -printf '%p %m %s %T@\\n' | sort";
        var before = run(directory, listing);
        try (var member = member(directory, user)) {
            member.spawn();

            assertThat(member.awaitEnd(Duration.ofMinutes(5))).isNotZero();
            assertThat(member.log()).anyMatch(line -> line.contains("\"fatal\"") && line.contains(reason));
        }
        assertThat(run(directory, listing)).isEqualTo(before);
    }

    @Test
    void aDirectoryThatIsReplacedByALinkRedirectsNoWrite() throws Exception {
        run(directory, "mkdir victim && echo secret >victim/times && chmod 1777 . && attacker 'mkdir -p data/member'");
        var listing = "find victim -printf '%p %m %s %T@\\n' | sort";
        var before = run(directory, listing);
        try (var member = member(directory, 0)) {
            member.start();
            try (var shell = new ShellClient(directory.resolve("data"))) {
                shell.await("put k v", "OK\n"::equals);
            }
            run(directory, "attacker 'cd data/member && mv kvorum moved && ln -s ../../victim kvorum'");
            // It saves the times of its revisions when it stops.
            member.terminate();
        }

        assertThat(run(directory, listing)).isEqualTo(before);
    }

    /** As in a pod with {@code fsGroup} and two volumes, whose uid has changed. */
    @Test
    void linksOfAnEarlierUserOfTheGroupAreFollowed() throws Exception {
        run(directory, """
                cp -r %s data && mv data/member/kvorum disk
                chown -R 4002:4100 data disk && chown 0 data disk
                chmod -R g+rwX,o= data disk && chmod g+s data data/member
                as 4002 ln -s "$PWD/disk" data/member/kvorum
                """.formatted(template.resolve("data")));
        try (var member = member(directory, 4003)) {
            member.start();
            assertThat(directory.resolve("data/member/kvorum")).isSymbolicLink();
            try (var shell = new ShellClient(directory.resolve("data"))) {
                shell.await("get k ; put k v", "k\nv\nOK\n"::equals);
            }
        }
    }

    /** The member of the user 4002 stands for any process of that user that listens on the socket. */
    @Test
    void rootTalksOnlyToAUserWhoWasGivenTheDataDirectory() throws Exception {
        run(directory, "mkdir data && chown 4002 data");
        try (var member = member(directory, 4002)) {
            member.start();
            try (var shell = new ShellClient(directory.resolve("data"))) {
                shell.await("put k v", "OK\n"::equals);
            }
            var get = shell("get k") + " || true";
            assertThat(run(directory, get)).isEqualTo("k\nv\n");
            assertThat(run(directory, "chown 0:4100 data; chmod 770 data; chgrp 4100 data/member; " + get))
                    .isEqualTo("k\nv\n");
            assertThat(run(directory, "chown 65534 data; chmod 700 . data; " + get + "; chmod 755 .; chown 0 data"))
                    .as("as with systemd's DynamicUser")
                    .isEqualTo("k\nv\n");
            for (var open : List.of(
                    "chmod 777 data",
                    "chown 0:0 data; chmod 775 data",
                    "chown 4002 data; chmod 1777 .",
                    "chmod 777 .")) {
                assertThat(run(directory, open + "; " + get)).as(open).contains("refusing to use", "4002");
            }
            assertThat(run(directory, "as 4002 " + get)).isEqualTo("k\nv\n");
        }
    }

    /** As in a container with a read-only file system, and a volume that is open to all. */
    @Test
    void theCacheIsNotInAnOpenDataDirectory() throws Exception {
        assumeTrue(Files.isWritable(Path.of("/dev/shm")), "needs /dev/shm");
        run(directory, "mkdir -m 777 data");
        try (var member = member(directory, 4002)) {
            member.setVariables(Map.of(
                    "KVORUM_CACHE_DIR",
                    "/dev/null",
                    "KVORUM_JAVA_OPTS",
                    ShortLived.JAVA_OPTIONS + " -Djava.io.tmpdir=/dev/null"));
            member.start();
            assertThat(directory.resolve("data/member/kvorum")).isDirectoryNotContaining("glob:**/cache-*");
            member.terminate();
        } finally {
            run(directory, "find /dev/shm -maxdepth 1 -name 'kvorum-*' -user 4002 -exec rm -r {} +");
        }
    }

    /** As in the Helm chart, if the volume is an {@code emptyDir} too. A backup needs a native library. */
    @Test
    void aPodWithOpenVolumesCanLoadNativeLibraries() throws Exception {
        run(directory, "mkdir -m 777 data tmp backup");
        var mounts = "mount -t tmpfs -o mode=777 tmpfs tmp && mount -t tmpfs -o noexec tmpfs /dev/shm";
        assumeTrue(run(directory, "unshare -m sh -c '" + mounts + "' || true").isEmpty(), "needs a mount namespace");
        try (var member = member(directory, 4002)) {
            var flags = new ArrayList<>(member.flags());
            flags.add("--backup-to=file://" + directory.resolve("backup"));
            member.setFlags(flags);
            member.setShellCommands("exec unshare -m sh -c '" + mounts
                    + " && exec setpriv --reuid=4002 --regid=4002 --clear-groups \"$@\"' sh \"$@\"");
            member.setVariables(Map.of(
                    "KVORUM_CACHE_DIR",
                    "/dev/null",
                    "KVORUM_JAVA_OPTS",
                    ShortLived.JAVA_OPTIONS + " -Djava.io.tmpdir=" + directory.resolve("tmp")));
            member.start();
            assertThat(member.log()).noneMatch(line -> line.contains("the cache is in"));
            member.awaitLine("saved a snapshot to the backup");
            assertThat(directory.resolve("data/member/kvorum")).isDirectoryNotContaining("glob:**/cache-*");
        }
    }

    private static String shell(String command) {
        return bin("kvorumctl") + " shell --data-dir data -c \"" + command + "\"";
    }

    /** Other users cannot run the script that builds the distribution. */
    private static Path bin(String name) {
        var program = MemberProcess.program();
        return System.getProperty("kvorum.program") == null
                ? program.resolveSibling("distro/target/kvorum/bin").resolve(name)
                : program.resolveSibling(name);
    }

    private static MemberProcess member(Path directory, int user) {
        var flags =
                new ArrayList<>(MemberProcess.singleMemberFlags(directory, "http://127.0.0.1:" + FreePorts.of(1)[0]));
        flags.add("--shell-socket");
        var member = new MemberProcess(directory, flags);
        member.setProgram(bin("kvorum"));
        if (user != 0) {
            member.setShellCommands("exec setpriv --reuid=%d --regid=%d --groups=4100 \"$@\"".formatted(user, user));
            member.setVariables(Map.of("KVORUM_CACHE_DIR", "/dev/null"));
        }
        return member;
    }

    private static String run(Path directory, String script) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("sh", "-ec", "umask 022\n" + FUNCTIONS + script)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH"));
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s%n%s", script, output).isZero();
        return output;
    }
}
