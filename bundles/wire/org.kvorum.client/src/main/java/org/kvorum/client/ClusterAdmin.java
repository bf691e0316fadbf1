// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.spi.UnaryInvoker;
import org.kvorum.concurrent.Futures;

/**
 * The membership of a cluster ({@code etcdserverpb.Cluster}). Changes require the role {@code root}. Thread-safe;
 * errors and threads are those of {@link KvorumClient}.
 */
public final class ClusterAdmin {
    private final UnaryInvoker calls;

    /**
     * A member of the cluster.
     *
     * @param id the member ID, an unsigned number
     * @param name empty until the member has started
     * @param peerUrls the URLs for other members
     * @param clientUrls the URLs for clients; empty until the member has started
     * @param learner whether the member does not vote
     */
    public record Member(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
        public Member {
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }
    }

    ClusterAdmin(UnaryInvoker calls) {
        this.calls = calls;
    }

    /** Completes with all members. The read is linearizable. */
    public CompletableFuture<List<Member>> members() {
        return calls.request(
                ApiMethod.MEMBER_LIST,
                new WireWriter(2).bool(1, true),
                response -> WireReader.findAll(2, response).stream()
                        .map(ClusterAdmin::member)
                        .toList());
    }

    /** Adds a voting member. It counts for the quorum before it has started, so prefer {@link #addLearner}. */
    public CompletableFuture<Member> addMember(List<String> peerUrls) {
        return add(peerUrls, false);
    }

    /** Adds a member that does not vote until it is promoted. */
    public CompletableFuture<Member> addLearner(List<String> peerUrls) {
        return add(peerUrls, true);
    }

    private CompletableFuture<Member> add(List<String> peerUrls, boolean learner) {
        var request = new WireWriter(64).bool(2, learner);
        peerUrls.forEach(url -> request.string(1, url));
        return calls.request(
                ApiMethod.MEMBER_ADD, request, response -> member(WireReader.findMessageOrEmpty(2, response)));
    }

    /** Makes a learner a voting member. Fails with {@code LEARNER_NOT_READY} until it has caught up. */
    public CompletableFuture<Void> promote(long id) {
        return calls.request(ApiMethod.MEMBER_PROMOTE, new WireWriter(16).varint(1, id), Futures.toVoid());
    }

    /** Replaces the peer URLs of a member. */
    public CompletableFuture<Void> update(long id, List<String> peerUrls) {
        var request = new WireWriter(64).varint(1, id);
        peerUrls.forEach(url -> request.string(2, url));
        return calls.request(ApiMethod.MEMBER_UPDATE, request, Futures.toVoid());
    }

    /** Removes a member. */
    public CompletableFuture<Void> remove(long id) {
        return calls.request(ApiMethod.MEMBER_REMOVE, new WireWriter(16).varint(1, id), Futures.toVoid());
    }

    private static Member member(Bytes message) {
        return new Member(
                WireReader.findNumber(1, message),
                WireReader.findText(2, message),
                Messages.strings(3, message),
                Messages.strings(4, message),
                WireReader.findNumber(5, message) != 0);
    }
}
