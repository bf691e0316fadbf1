// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.Message;
import org.kvorum.server.log.ConsensusLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes messages from other members, and reports about their connections, to the consensus.
 *
 * @param receiver takes a message; see {@link PeerHandler#process}
 * @param failure called with the reason if the member must stop
 */
public record RaftPeerHandler(
        ConsensusLoop consensus,
        Membership membership,
        DatabaseCheck received,
        Predicate<Message> receiver,
        Consumer<PeerCall> calls,
        LiveMemberGuard living,
        Consumer<Throwable> failure,
        FailPoints failPoints)
        implements PeerHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RaftPeerHandler.class);

    /** See {@link PeerHandler#checkDatabase}. */
    @FunctionalInterface
    public interface DatabaseCheck {
        void check(Path file, long index) throws IOException;
    }

    @Override
    public boolean process(Message message) {
        if (message instanceof Message.Heartbeat && failPoints.failure(FailPoint.RAFT_DROP_HEARTBEAT) != null) {
            return true;
        }
        if (message instanceof Message.Propose forwarded) {
            var readable = forwarded.entries().stream()
                    .filter(entry -> isReadable(entry, forwarded.from()) && !living.isEndangeredBy(entry))
                    .toList();
            return readable.isEmpty()
                    || receiver.test(new Message.Propose(forwarded.to(), forwarded.from(), forwarded.term(), readable));
        }
        return receiver.test(message);
    }

    /**
     * An entry that cannot be decoded would stop every member, again at each start. etcd 3.6 forwards some of them from
     * its clients. A readable entry is not encoded again, because it may contain fields of a later version. The
     * consensus checks membership changes.
     */
    static boolean isReadable(Entry entry, long from) {
        if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
            return true;
        }
        String reason;
        try {
            if (Envelope.decode(entry.data()).command().field() != 0) {
                return true;
            }
            reason = "it contains no known request";
        } catch (WireFormatException e) {
            reason = e.getMessage();
        }
        LOG.atWarn()
                .addKeyValue("peer-id", Long.toHexString(from))
                .addKeyValue("reason", reason)
                .log("dropped a forwarded proposal that cannot be applied");
        return false;
    }

    @Override
    public void checkDatabase(Path file, long index) throws IOException {
        received.check(file, index);
    }

    @Override
    public boolean isRemoved(long id) {
        return membership.isRemoved(id);
    }

    @Override
    public void reportUnreachable(long id, SendFailure cause) {
        LOG.atDebug()
                .addKeyValue("peer-id", Long.toHexString(id))
                .addKeyValue("cause", cause)
                .log("peer may have missed messages");
        consensus.reportUnreachable(id);
    }

    @Override
    public void reportSnapshot(long id, boolean arrived) {
        consensus.reportSnapshot(id, arrived);
    }

    @Override
    public void disconnected(long id) {
        consensus.suspect(id);
    }

    @Override
    public void called(PeerCall call) {
        calls.accept(call);
    }

    @Override
    public void removed() {
        failure.accept(new RemovedException());
    }

    @Override
    public void failed(Throwable broken) {
        failure.accept(broken);
    }
}
