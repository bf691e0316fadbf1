// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.rpc.WatchSource;

/** The streams of a member's watch hub, for watches in the same process. Each stream has one watcher. */
public final class HubSource implements WatchSource {
    private final KvorumMember member;
    private final WatchHub hub;
    private final long messageBytesMax;
    private final Supplier<Caller> caller;

    /**
     * Creates the source.
     *
     * @param caller returns the client that watches; called for each stream
     */
    public HubSource(KvorumMember member, Supplier<Caller> caller) {
        this.member = member;
        this.hub = member.keys().watches();
        this.messageBytesMax = member.keys().wholeResponseBytes();
        this.caller = caller;
    }

    @Override
    public RequestStream open(ResponseStream responses) {
        var stream = hub.open(new Sink(member, responses, messageBytesMax));
        return new RequestStream() {
            @Override
            public void next(Bytes request) {
                var create = WireReader.findMessage(1, request);
                if (create == null) {
                    stream.requestProgress();
                } else {
                    stream.create(WatchCreate.decode(create, caller.get()));
                }
            }

            @Override
            public void cancelled() {
                stream.close();
            }

            @Override
            public void ready() {
                stream.ready();
            }
        };
    }

    /** A hub ends its streams when it is replaced. After the end of a login, only the client can log in again. */
    @Override
    public boolean retry(RequestStream ended, RpcException reason, int failures, Runnable reopen) {
        boolean replaced =
                reason.code() == StatusCode.UNAVAILABLE && !reason.text().equals(ErrorCode.LOGIN_ENDED.text());
        if (replaced) {
            hub.whenOpen(reopen);
        }
        return replaced;
    }

    private record Sink(KvorumMember member, ResponseStream responses, long messageBytesMax) implements WatchSink {
        @Override
        public boolean isReady(long bytes) {
            return responses.isReady(bytes);
        }

        @Override
        public void send(WatchMessage message) {
            var fields = new WireWriter(message.encodedEvents().length() + 32)
                    .message(1, header -> header.varint(3, message.revision()))
                    .bool(3, message.created())
                    .bool(4, message.canceled())
                    .varint(5, message.compactRevision())
                    .string(6, message.cancelReason())
                    .raw(message.encodedEvents())
                    .toBytesInPlace();
            var stored = message.storedEvents();
            if (stored == null) {
                responses.send(fields);
            } else {
                LargeMessage.sendWhole(stored.after(fields), responses, member.keys()::readEvents);
            }
        }

        @Override
        public void ended() {
            responses.complete();
        }

        @Override
        public void failed(RpcException reason) {
            responses.fail(reason);
        }
    }

    @Override
    public boolean isInProcess() {
        return true;
    }
}
