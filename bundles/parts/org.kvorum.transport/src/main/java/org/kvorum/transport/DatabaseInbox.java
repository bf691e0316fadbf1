// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.raft.Message;
import org.kvorum.transport.peer.Peer;
import org.kvorum.transport.server.Directory;

/** Stands for a member that takes nothing but snapshots, and knows no peers. */
record DatabaseInbox(Consumer<Message.InstallSnapshot> received, Consumer<Throwable> failure)
        implements PeerHandler, Directory {
    @Override
    public boolean process(Message message) {
        received.accept((Message.InstallSnapshot) message);
        return true;
    }

    @Override
    public boolean isRemoved(long id) {
        return false;
    }

    @Override
    public void reportUnreachable(long id, SendFailure cause) {}

    @Override
    public void reportSnapshot(long id, boolean arrived) {}

    @Override
    public void disconnected(long id) {}

    @Override
    public void removed() {}

    @Override
    public void failed(Throwable broken) {
        failure.accept(broken);
    }

    @Override
    public @Nullable Peer peer(long id) {
        return null;
    }

    @Override
    public void introduce(long id, List<String> urls) {}
}
