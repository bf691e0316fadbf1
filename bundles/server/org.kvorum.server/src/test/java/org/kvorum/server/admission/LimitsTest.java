// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.LocalCluster.get;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.Usage;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.RequestOp;

@Tag("full")
final class LimitsTest extends Guarded {
    private static final String REACHED = "etcdserver: limit reached: ";

    private void start(String rules) throws Exception {
        cluster.with("limits-file", file("limits", "{\"limits\": [" + rules + "]}"));
        start();
    }

    @Test
    void responsesCountAndACallIsNotStoppedHalfway() throws Exception {
        start("{\"users\": [\"*\"], \"bytesPerSecond\": 10}");
        var alice = as("alice");
        get(member.keys().range(read("/"), alice));
        Objects.requireNonNull(alice.call()).responded(1_000_000);

        get(member.keys().range(read("/"), alice));
        assertThat(send("alice", read("/"))).startsWith(REACHED + "user \"alice\" is limited to 10 bytes per second");
        assertThat(send("bob", read("/"))).isEmpty();
    }

    @Test
    void refusedCallersUseNothingAndLearnNothing() throws Exception {
        start("{\"prefixes\": [\"/t/\"], \"bytesPerSecond\": 100, \"keys\": 1}");
        change(put("/t/there", 1));
        long index = member.status().committedIndex();

        for (var key : List.of("/t/there", "/t/missing", "/" + "x".repeat(1_000_000) + "/")) {
            assertThat(send("", put(key, 100_000))).isEqualTo(ErrorCode.USER_EMPTY.text());
            assertThat(send("eve", put(key, 100_000))).isEqualTo(ErrorCode.PERMISSION_DENIED.text());
            assertThat(send("eve", read(key))).isEqualTo(ErrorCode.PERMISSION_DENIED.text());
        }

        assertThat(send("", txn(List.of(), new RequestOp.Txn(txn(List.of()))))).isEqualTo(ErrorCode.USER_EMPTY.text());

        assertThat(member.diagnostics().usage()).isEmpty();
        assertThat(member.status().committedIndex()).as("nothing was proposed").isEqualTo(index);
        assertThat(send("alice", read("/t/"))).isEmpty();
    }

    @Test
    void namesInTheCountsAreShort() throws Exception {
        start("");
        send("alice", read("/a/" + "x".repeat(1_000_000) + "/"));

        assertThat(member.diagnostics().usage()).extracting(Usage::name).containsExactlyInAnyOrder("alice", "/a/");
    }

    @Test
    void aPrefixCountsHoweverItsKeysAreReached() throws Exception {
        start("{\"prefixes\": [\"/t/\"], \"bytesPerSecond\": 1}, {\"prefixes\": [\"/t/free/\"], \"keys\": 10}");
        assertThat(send("alice", put("/t/a", 100_000))).isEmpty();

        for (var request : List.of(
                read("/"),
                txn(List.of(absent("/x")), new RequestOp.Range(read("/t/"))),
                txn(List.of(), new RequestOp.Put(put("/x", 1)), new RequestOp.Put(put("/t/b", 1))))) {
            assertThat(send("bob", request)).startsWith(REACHED + "prefix \"/t/\"");
        }
        assertThat(send("bob", read("/t/free/"))).isEmpty();
        get(member.maintenance().snapshot(as("root"))).close();
    }

    @Test
    void aPrefixLimitsWhatIsStored() throws Exception {
        start("{\"prefixes\": [\"/t/\"], \"keys\": 2, \"storedBytes\": 1000}");
        assertThat(send("alice", put("/t/1", 100))).isEmpty();
        assertThat(send("alice", put("/t/2", 800))).isEmpty();
        var neverShrinks = new RequestOp.Txn(txn(List.of(absent("/t/2")), new RequestOp.Put(put("/t/2", 0))));

        assertThat(send("alice", put("/t/3", 1)))
                .isEqualTo(REACHED + "prefix \"/t/\" is limited to 2 keys: delete some first");
        assertThat(send("alice", put("/t/1", 500))).contains("1000 bytes of keys and values");
        assertThat(send("alice", txn(List.of(), neverShrinks, new RequestOp.Put(put("/t/1", 500)))))
                .contains("1000 bytes");
        assertThat(send("alice", put("/t/2", 10))).isEmpty();
        assertThat(send("alice", put("/t/1", 500))).isEmpty();
        assertThat(send("alice", put("/u/1", 5000))).isEmpty();
    }

    @Test
    void manyRequestsAtOncePassNoLimit() throws Exception {
        start("{\"prefixes\": [\"/t/\"], \"keys\": 5}, {\"users\": [\"alice\"], \"leases\": 3}");
        var answers = new ArrayList<CompletableFuture<?>>();
        for (int i = 1; i <= 200; i++) {
            answers.add(member.propose(put("/t/" + i, 1), as("alice")));
            answers.add(member.propose(new LeaseGrantRequest(600, i), as("alice")));
        }
        for (var response : answers) {
            error(response);
        }

        assertThat(member.keys().count()).isBetween(1L, 5L);
        assertThat(member.leases().lessor().leases()).containsExactlyInAnyOrder(1L, 2L, 3L);
        assertThat(send("alice", new LeaseRevokeRequest(1))).isEmpty();
        assertThat(send("alice", new LeaseGrantRequest(600, 0))).isEmpty();
        assertThat(send("alice", new LeaseGrantRequest(600, 0))).endsWith("is limited to 3 leases: revoke one first");
    }

    @Test
    void aLargeReadCountsUntilItsCallEnds() throws Exception {
        start("{\"users\": [\"alice\"], \"largeReads\": 1}");
        change(put("/large", 1_200_000));
        var first = as("alice");
        get(member.keys().range(read("/"), first));

        assertThat(send("alice", read("/"))).contains("1 concurrent large reads");
        assertThat(send("alice", txn(List.of(), new RequestOp.Range(read("/")))))
                .contains("1 concurrent large reads");
        assertThat(send("alice", read("/small"))).isEmpty();
        assertThat(send("bob", read("/"))).isEmpty();
        Objects.requireNonNull(first.call()).end();
        assertThat(send("alice", read("/"))).isEmpty();
    }

    @Test
    void watchesAreCountedOverAllStreams() throws Exception {
        start("{\"users\": [\"alice\"], \"watches\": 2}");
        var answers = new LinkedBlockingQueue<WatchMessage>();
        var sink = new WatchSink() {
            @Override
            public boolean isReady(long bytes) {
                return true;
            }

            @Override
            public void send(WatchMessage message) {
                answers.add(message);
            }
        };
        var one = member.keys().watches().open(sink);
        var other = member.keys().watches().open(sink);
        var refusal = REACHED + "user \"alice\" is limited to 2 open watches: cancel one first";

        assertThat(watch(one, "/", answers)).isEmpty();
        assertThat(watch(other, "/", answers)).isEmpty();
        assertThat(watch(one, "forbidden", answers))
                .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
        assertThat(watch(one, "/", answers)).isEqualTo(refusal);
        assertThat(watch(one, "/", answers)).isEqualTo(refusal);
        other.close();
        assertThat(watch(one, "/", answers)).isEmpty();
        one.cancel(0);
        assertThat(answers.take().canceled()).isTrue();
        assertThat(watch(one, "/", answers)).isEmpty();
        assertThat(watch(one, "/", answers)).isEqualTo(refusal);
    }

    @Test
    void aWatcherNeedsTheMemoryOfItsStream() throws Exception {
        start();
        var answers = new LinkedBlockingQueue<WatchMessage>();
        var stream = member.keys().watches().open(new WatchSink() {
            @Override
            public boolean isReady(long bytes) {
                return true;
            }

            @Override
            public void send(WatchMessage message) {
                answers.add(message);
            }

            @Override
            public boolean hold(long bytes) {
                return bytes < 1_000;
            }
        });

        assertThat(watch(stream, "/", answers)).isEmpty();
        assertThat(watch(stream, "/" + "k".repeat(1_000), answers)).contains("not enough memory");
    }

    private String watch(WatchStream stream, String prefix, BlockingQueue<WatchMessage> answers)
            throws InterruptedException {
        stream.create(WatchCreate.of(prefix(prefix), 0, as("alice")));
        return answers.take().cancelReason();
    }

    @Test
    void anUnauthenticatedClientDoesNotUseUpTheLoginsOfOthers() throws Exception {
        start("{\"users\": [\"*\"], \"bytesPerSecond\": 1}");
        var anonymous = as("");
        error(member.users().authenticate("nobody", "", anonymous));
        Objects.requireNonNull(anonymous.call()).responded(1_000_000);
        var other = Caller.unknown().in(new ClientCall("test/Call", false, "", () -> "192.0.2.2:5"));

        assertThat(error(member.users().authenticate("nobody", "", as("")))).startsWith(REACHED);
        assertThat(error(member.users().authenticate("nobody", "", other))).isEqualTo(ErrorCode.AUTH_FAILED.text());
    }
}
