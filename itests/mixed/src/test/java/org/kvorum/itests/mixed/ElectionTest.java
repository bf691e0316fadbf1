// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.mixed.Waiting.get;

import com.google.protobuf.CodedOutputStream;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.options.GetOption;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Proposals that are bound to a term, in clusters with etcd. */
@Needs(Program.ETCD)
class ElectionTest {
    private static final int MSG_BOUND_PROP = 0x4b56;

    /** A {@code raftpb.Entry} that puts the key {@code b}. */
    private static final byte[] ENTRY = HexFormat.of().parseHex("220a22030a0162a206020801");

    @TempDir
    Path directory;

    @Test
    void writesSurviveALeaderThatIsKilledAndRolledBackToEtcd() throws Exception {
        try (var cluster = found(Kind.KVORUM, Kind.KVORUM, Kind.ETCD)) {
            var leader = cluster.members().get(0);
            var origin = cluster.members().get(1).client().getKVClient();
            cluster.lead(leader);
            get(origin.put(bytes("k/first"), ByteSequence.EMPTY));
            var writes = new ArrayList<CompletableFuture<?>>();
            for (int i = 0; i < 300; i++) {
                writes.add(origin.put(bytes("k/" + i), ByteSequence.EMPTY));
            }
            get(writes.get(0));
            leader.kill();
            get(CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new)));

            cluster.replaceProgram(leader, Kind.ETCD);
            cluster.lead(leader);
            get(origin.put(bytes("k/last"), ByteSequence.EMPTY));

            var all = get(
                    origin.get(bytes("k/"), GetOption.builder().isPrefix(true).build()));
            assertThat(all.getKvs()).hasSize(302).allMatch(pair -> pair.getVersion() == 1);
            cluster.checkEqual();
        }
    }

    @Test
    void onlyTheKvorumLeaderOfItsTermAppendsABoundProposal() throws Exception {
        try (var cluster = found(Kind.OLDER_ETCD, Kind.ETCD, Kind.KVORUM)) {
            var members = cluster.members();
            for (var leader : members) {
                cluster.lead(leader);
                var keys = leader.client().getKVClient();
                var header = get(keys.get(bytes("b"))).getHeader();
                long term = leader.admin().status().term();
                for (int i = 0; i < members.size(); i++) {
                    long from = members.get((i + 1) % members.size()).id();
                    send(members.get(i), header.getClusterId(), from, term - 1);
                    send(members.get(i), header.getClusterId(), from, term);
                    // This write takes the same way, so it is applied later.
                    get(members.get(i).client().getKVClient().put(bytes("after"), ByteSequence.EMPTY));
                }
                long puts = get(keys.get(bytes("b"))).getKvs().stream()
                        .mapToLong(pair -> pair.getVersion())
                        .sum();
                assertThat(puts).isEqualTo(leader.kind() == Kind.KVORUM ? 1 : 0);
            }
            cluster.checkEqual();
        }
    }

    /** A pause of a member must not start a term. */
    private MixedCluster found(Kind... kinds) {
        var flags = List.of("--heartbeat-interval=250", "--election-timeout=5000");
        return MixedCluster.found(directory, List.of(kinds), kind -> flags);
    }

    private static void send(MixedMember to, long clusterId, long from, long term) throws Exception {
        var body = new ByteArrayOutputStream();
        var message = CodedOutputStream.newInstance(body);
        message.writeEnum(1, MSG_BOUND_PROP);
        message.writeUInt64(2, to.id());
        message.writeUInt64(3, from);
        message.writeUInt64(4, term);
        message.writeByteArray(7, ENTRY);
        message.flush();
        var request = HttpRequest.newBuilder(URI.create(to.peerUrl() + "/raft"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-Server-Version", to.admin().versions().server())
                .header("X-Min-Cluster-Version", "3.0.0")
                .header("X-Etcd-Cluster-ID", Long.toHexString(clusterId))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray()));
        var response = HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
