// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireWriter;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.rpc.fake.FakeContext;
import org.kvorum.rpc.fake.FakeMember;

final class AccountsTest {
    private static final long SECOND = 1_000_000_000;
    private static final String GRANT = "etcdserverpb.Lease/LeaseGrant";

    private final AtomicLong now = new AtomicLong();
    private final FakeMember member = new FakeMember();
    private final Accounts accounts = new Accounts(member, Metrics.none(), now::get);
    private final List<String> refusals = new ArrayList<>();

    private final UnaryReply replies = new UnaryReply() {
        @Override
        public void send(Bytes response) {}

        @Override
        public void fail(RpcException error) {
            assertThat(error.code()).isEqualTo(org.kvorum.api.kv.StatusCode.RESOURCE_EXHAUSTED);
            refusals.add(error.text());
        }
    };

    private void limit(String rules) throws IOException {
        accounts.limit(Limits.parse("limits.json", "{\"limits\": [" + rules + "]}"));
    }

    private @Nullable UnaryReply put(String user, String key, int valueBytes) {
        var request = new PutRequest(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]), 0, false, false, false);
        return accounts.admit(RequestKeys.PUT, FakeContext.user(user), request.encode(), replies);
    }

    private @Nullable UnaryReply readAll(String user) {
        var request = RangeRequest.of(Bytes.of((byte) 0), Bytes.of((byte) 0));
        return accounts.admit(RequestKeys.RANGE, FakeContext.user(user), request.encode(), replies);
    }

    private void store(String key, int valueBytes) {
        var request = new PutRequest(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]), 0, false, false, false);
        member.propose(request, Caller.process()).join();
    }

    @Test
    void aUserHasAPaceOfItsOwn() throws IOException {
        limit("{\"users\": [\"*\"], \"requestsPerSecond\": 2}");

        assertThat(put("a", "k", 1)).isNotNull();
        assertThat(put("a", "k", 1)).isNotNull();
        assertThat(put("a", "k", 1)).isNull();
        assertThat(put("b", "k", 1)).isNotNull();
        now.addAndGet(SECOND / 2);
        assertThat(put("a", "k", 1)).isNotNull();

        assertThat(refusals)
                .containsExactly(
                        "etcdserver: limit reached: user \"a\" may have 2 requests per second: try again in 500ms");
    }

    @Test
    void responsesCountWhenTheyAreSent() throws IOException {
        limit("{\"users\": [\"a\"], \"bytesPerSecond\": 1000}");

        var reply = Objects.requireNonNull(readAll("a"));
        reply.send(Bytes.wrap(new byte[3000]));

        assertThat(put("a", "k", 1)).isNull();
        now.addAndGet(3 * SECOND);
        assertThat(put("a", "k", 1)).isNotNull();
    }

    @Test
    void thePrefixLimitsWhatIsStored() throws IOException {
        limit("{\"prefixes\": [\"t/\"], \"keys\": 2, \"storedBytes\": 1000}");
        store("t/1", 100);
        store("t/2", 100);
        store("other", 5000);

        assertThat(put("a", "t/3", 1)).isNull();
        assertThat(put("a", "t/1", 1000)).isNull();
        assertThat(put("a", "t/1", 500)).isNotNull();
        assertThat(put("a", "u/1", 5000)).isNotNull();
        assertThat(refusals)
                .containsExactly(
                        "etcdserver: limit reached: prefix \"t/\" may have 2 keys: delete some first",
                        "etcdserver: limit reached: prefix \"t/\" may have 1000 bytes of keys and values: delete some first");
    }

    @Test
    void aLargeReadCountsUntilItsEnd() throws IOException {
        limit("{\"users\": [\"a\"], \"largeReads\": 1}");
        store("large", 2_000_000);

        var first = Objects.requireNonNull(readAll("a"));
        assertThat(readAll("a")).isNull();
        assertThat(readAll("b")).isNotNull();
        first.send(Bytes.EMPTY);
        assertThat(readAll("a")).isNotNull();
    }

    @Test
    void revokedLeasesMakeRoomForOthers() throws IOException {
        limit("{\"users\": [\"a\"], \"leases\": 1}");
        var request = new LeaseGrantRequest(10, 7);
        var reply = Objects.requireNonNull(accounts.admit(GRANT, FakeContext.user("a"), request.encode(), replies));
        member.propose(request, Caller.process()).join();
        reply.send(new WireWriter(8).varint(2, 7).toBytes());

        assertThat(accounts.admit(GRANT, FakeContext.user("a"), request.encode(), replies))
                .isNull();
        var revoke = new LeaseRevokeRequest(7);
        member.propose(revoke, Caller.process()).join();
        assertThat(accounts.admit(GRANT, FakeContext.user("a"), request.encode(), replies))
                .isNotNull();
    }

    /** Otherwise, a client could fill the memory with them. */
    @Test
    void leasesAreOnlyRememberedForALimit() throws IOException {
        var request = new LeaseGrantRequest(10, 7);
        var reply = Objects.requireNonNull(accounts.admit(GRANT, FakeContext.user("a"), request.encode(), replies));
        member.propose(request, Caller.process()).join();
        reply.send(new WireWriter(8).varint(2, 7).toBytes());

        limit("{\"users\": [\"a\"], \"leases\": 1}");
        assertThat(accounts.admit(GRANT, FakeContext.user("a"), request.encode(), replies))
                .isNotNull();
    }

    @Test
    void watchesAreCountedOverAllStreams() throws IOException {
        limit("{\"users\": [\"a\"], \"watches\": 2}");
        var one = accounts.watches(FakeContext.user("a"));
        var other = accounts.watches(FakeContext.user("a"));

        assertThat(one.add()).isNull();
        assertThat(other.add()).isNull();
        assertThat(one.add())
                .isEqualTo("etcdserver: limit reached: user \"a\" may have 2 open watches: cancel one first");
        other.close();
        assertThat(one.add()).isNull();
    }

    @Test
    void invalidRulesAreExplained() {
        assertThatThrownBy(() -> limit("{\"users\": [\"a\"], \"keys\": 1}"))
                .hasMessage("limits.json: [keys] can only be limited for \"prefixes\"");
        assertThatThrownBy(() -> limit("{\"keys\": 1}")).hasMessageContaining("either \"users\" or \"prefixes\"");
        assertThatThrownBy(() -> limit("{\"users\": [\"a\"], \"watches\": 0}")).hasMessageContaining("must be above 0");
        assertThatThrownBy(() -> limit("{\"users\": [\"a\", \"a\"]}")).hasMessageContaining("two rules");
        assertThatThrownBy(() -> limit("{\"user\": [\"a\"]}")).hasMessageContaining("unknown name \"user\"");
    }
}
