// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** etcd and Kvorum in the same normal operations. {@link WarningsTest} has the failures. */
@Needs(Program.ETCD)
class OperationLinesTest {
    /** Both log these messages with the same level. Kvorum's line has all fields of etcd's, except for those listed. */
    private static final String LINES = """
            added member
            promote member
            updated member
            removed member
            published local member to cluster through raft | cluster-id
            ready to serve client requests
            ID became leader at term N | logger
            raft.node: ID elected leader ID at term N | logger
            raft.node: ID lost leader ID at term N | logger
            leadership transfer starting
            leadership transfer finished
            saved snapshot to disk
            finished scheduled compaction | number-of-keys-compacted current-db-size current-db-size-in-use
            starting defragment
            finished defragmenting directory | current-db-size current-db-size-in-use
            finished defragment
            sending database snapshot to client | size storage-version
            successfully sent database snapshot to client | size storage-version took
            added a user
            changed a password of a user | user-roles
            deleted a user | user-roles
            created a role
            deleted a role
            granted a role to a user | user-roles
            revoked a role from a user | old-user-roles new-user-roles
            granted/updated a permission to a user | user-name permission-name
            revoked a permission on range
            enabled authentication
            disabled authentication
            received signal; shutting down
            closing etcd server
            closed etcd server
            """;

    private static final List<String> ACCESS_CHANGES = List.of(
            "role add reader",
            "role grant-permission reader read key",
            "role revoke-permission reader key",
            "user add alice:secret",
            "user grant-role alice reader",
            "user revoke-role alice reader",
            "user delete alice",
            "role delete reader",
            "user add root:secret",
            "user grant-role root root",
            "auth enable",
            "--user=root:secret auth disable");

    @TempDir
    Path directory;

    @Test
    void bothLogTheSameLines() throws Exception {
        var flags = List.of("--snapshot-count=10", "--election-timeout=3000", "--strict-reconfig-check=false");
        try (var cluster = MixedCluster.found(directory, List.of(Kind.ETCD), kind -> flags)) {
            var etcd = cluster.first(Kind.ETCD);
            var kvorum = cluster.join(Kind.KVORUM);
            var both = List.of(etcd, kvorum);
            changeMembers(etcd, kvorum);
            for (var change : ACCESS_CHANGES) {
                etcdctl(etcd, change);
            }
            post(etcd, "auth/user/changepw", "{'name':'root','password':'other'}");
            etcdctl(etcd, "put key value");
            etcdctl(etcd, "compact 2");
            for (var member : both) {
                line(member, "finished scheduled compaction");
                etcdctl(member, "defrag");
                etcdctl(member, "snapshot save " + member.name() + ".db");
            }
            for (var member : both) {
                // again after a transfer that has timed out
                Waiting.until(
                        member + " transfers leadership",
                        () -> {
                            cluster.lead(member);
                            cluster.lead(member == etcd ? kvorum : etcd);
                            return find(member, "leadership transfer finished");
                        },
                        Optional::isPresent);
            }
            // etcd 3.7 does not log alarms
            post(etcd, "maintenance/alarm", "{'action':'ACTIVATE','memberID':'1','alarm':'NOSPACE'}");
            assertThat(line(kvorum, "alarm raised").get("alarm").getAsString()).isEqualTo("NOSPACE");
            etcdctl(etcd, "alarm disarm");
            line(kvorum, "alarm disarmed");
            for (var member : both) {
                member.terminate();
            }

            LINES.lines().forEach(row -> assertSame(etcd, kvorum, row));
            for (var message : List.of("added member", "promote member", "updated member", "removed member")) {
                var expected = line(etcd, message);
                Stream.of("ts", "caller", "local-member-id").forEach(expected::remove);
                assertThat(line(kvorum, message).asMap()).containsAllEntriesOf(expected.asMap());
            }
            both.forEach(MixedMember::spawn);
            assertSame(etcd, kvorum, "recovered/added member from store");
        }
    }

    private static void changeMembers(MixedMember etcd, MixedMember kvorum) {
        var urls = "'peerURLs':['" + kvorum.peerUrl() + "']";
        post(etcd, "cluster/member/update", "{'ID':'" + Long.toUnsignedString(kvorum.id()) + "'," + urls + "}");
        long learner = Waiting.until(
                "a learner is added", () -> etcd.admin().addMember("http://127.0.0.1:1", true), added -> true);
        post(etcd, "cluster/member/remove", "{'ID':'" + Long.toUnsignedString(learner) + "'}");
    }

    private static void post(MixedMember member, String path, String json) {
        var body = JsonParser.parseString(json).getAsJsonObject();
        Waiting.until(path + " succeeds", () -> member.admin().post(path, body), response -> true);
    }

    private void etcdctl(MixedMember member, String words) {
        var command = new ArrayList<>(List.of(
                Kind.ETCD.tool("etcdctl").toString(),
                "--endpoints=" + member.clientUrl(),
                "--dial-timeout=2m",
                "--command-timeout=2m"));
        command.addAll(List.of(words.split(" ", -1)));
        var builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        // Other errors do not matter: a retry fails if the first attempt was applied.
        Waiting.until(
                "etcdctl " + words,
                () -> new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8),
                output -> !output.matches("(?s).*Error: .*(timed out|leader).*"));
    }

    private static void assertSame(MixedMember etcd, MixedMember kvorum, String row) {
        var columns = row.split(" \\| ", -1);
        var expected = line(etcd, columns[0]);
        var actual = line(kvorum, columns[0]);
        if (columns.length > 1) {
            Stream.of(columns[1].split(" ", -1)).forEach(expected::remove);
        }
        assertThat(actual.get("level")).as(row).isEqualTo(expected.get("level"));
        assertThat(actual.keySet()).as(row).containsAll(expected.keySet());
    }

    /** Waits for the first line with the message. */
    private static JsonObject line(MixedMember member, String message) {
        return Waiting.until(member + " logs " + message, () -> find(member, message), Optional::isPresent)
                .orElseThrow();
    }

    private static Optional<JsonObject> find(MixedMember member, String message) {
        return member.lines().stream()
                .filter(line -> line.startsWith("{") && line.endsWith("}"))
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .filter(line -> line.get("msg")
                        .getAsString()
                        .replaceAll("\\b[0-9a-f]{10,16}\\b", "ID")
                        .replaceAll("\\d+$", "N")
                        .equals(message))
                .findFirst();
    }
}
