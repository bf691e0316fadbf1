// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.raft.Message;

/**
 * Passes calls to the member, and reports its exceptions as failures of the member. Otherwise the event loop would only
 * log them.
 */
final class GuardedHandler implements PeerHandler {
    private final PeerHandler member;

    GuardedHandler(PeerHandler member) {
        this.member = member;
    }

    @Override
    public boolean process(Message message) {
        return guarded(() -> member.process(message));
    }

    @Override
    public void checkDatabase(Path file, long index) throws IOException {
        member.checkDatabase(file, index);
    }

    @Override
    public boolean isRemoved(long id) {
        return guarded(() -> member.isRemoved(id));
    }

    @Override
    public void reportUnreachable(long id, SendFailure cause) {
        run(() -> member.reportUnreachable(id, cause));
    }

    @Override
    public void reportSnapshot(long id, boolean arrived) {
        run(() -> member.reportSnapshot(id, arrived));
    }

    @Override
    public void disconnected(long id) {
        run(() -> member.disconnected(id));
    }

    @Override
    public void called(PeerCall call) {
        run(() -> member.called(call));
    }

    @Override
    public void removed() {
        run(() -> member.removed());
    }

    @Override
    public void failed(Throwable broken) {
        member.failed(broken);
    }

    private void run(Runnable call) {
        guarded(() -> {
            call.run();
            return true;
        });
    }

    private boolean guarded(Supplier<Boolean> call) {
        try {
            return call.get();
        } catch (RuntimeException | Error broken) {
            member.failed(broken);
            return false;
        }
    }
}
