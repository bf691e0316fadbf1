// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.rpc.call.MemberGate;

/** {@code etcdserverpb.Watch}. */
public final class WatchRpcService extends MemberRpcService {
    private final WatchTimes times;
    private final FailPoints failPoints;

    /** Creates the service. */
    public WatchRpcService(KvorumMember member, WatchTimes times, FailPoints failPoints) {
        super("etcdserverpb.Watch", member);
        this.failPoints = failPoints;
        this.times = times;
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(new RpcMethod.Bidirectional(ApiMethod.WATCH.name(), MethodAccess.CHECKED_BY_METHOD, this::open));
    }

    private RequestStream open(RpcContext context, ResponseStream responses) {
        return new Requests(
                context,
                member.keys().watches().open(new Sink(member, context, headers, responses, times, failPoints)),
                responses);
    }

    /** Passes the requests of a stream to the hub. */
    private record Requests(RpcContext context, WatchStream watches, ResponseStream responses)
            implements RequestStream {
        @Override
        public void next(Bytes request) {
            try {
                take(request);
            } catch (WireFormatException e) {
                cancelled();
                responses.fail(RpcException.of(e));
            }
        }

        private void take(Bytes message) {
            var request = WatchStreamRequest.decode(message, context.caller());
            if (request.create() != null) {
                watches.create(request.create());
            } else if (request.cancel() != null) {
                watches.cancel(request.cancel());
            } else if (request.progress()) {
                watches.requestProgress();
            }
        }

        /** As in etcd, the watches continue until the end of the call. */
        @Override
        public void halfClosed() {}

        @Override
        public void cancelled() {
            watches.close();
        }

        @Override
        public void ready() {
            watches.ready();
        }
    }

    /** Collects the messages between two flushes, so that they are sent in one frame. Hub loop only. */
    private static final class Sink implements WatchSink {
        private static final int BATCH_BYTES = 64 * 1024;

        /** The most bytes of the fields between the header and the events, without the text of a reason. */
        private static final int FIELDS_BYTES = 32;

        private final KvorumMember member;
        private final RpcContext context;
        private final Headers headers;
        private final ResponseStream responses;
        private final WatchTimes times;
        private final FailPoints failPoints;
        private List<WatchMessage> batch = new ArrayList<>(4);
        private int batchBytes;
        private int batchEvents;
        private boolean batchResponses;

        /** Whether the last attempt to get memory has failed. */
        private volatile boolean shortOfMemory;

        Sink(
                KvorumMember member,
                RpcContext context,
                Headers headers,
                ResponseStream responses,
                WatchTimes times,
                FailPoints failPoints) {
            this.member = member;
            this.failPoints = failPoints;
            this.times = times;
            this.context = context;
            this.headers = headers;
            this.responses = responses;
        }

        @Override
        public boolean isReady(long bytes) {
            return responses.isReady(bytes);
        }

        @Override
        public void send(WatchMessage message) {
            var stored = message.storedEvents();
            if (stored != null) {
                flush();
                failPoints.reach(FailPoint.BEFORE_SEND_WATCH_RESPONSE);
                if (messageBytesMax() < Integer.MAX_VALUE) {
                    LargeMessage.sendWhole(stored.after(head(message)), responses, member.keys()::readEvents);
                } else {
                    LargeMessage.sendPaced(stored.after(head(message)), responses);
                }
                return;
            }
            batch.add(message);
            batchBytes +=
                    Headers.BYTES_MAX + FIELDS_BYTES + message.encodedEvents().length();
            batchEvents += message.events().size();
            batchResponses |= message.created() || message.canceled();
            if (batchBytes >= BATCH_BYTES) {
                flush();
            }
        }

        @Override
        public boolean hold(long bytes) {
            boolean held = context.hold(bytes);
            if (bytes > 0) {
                shortOfMemory = !held;
            }
            return held;
        }

        @Override
        public void flush() {
            if (!batch.isEmpty()) {
                failPoints.reach(FailPoint.BEFORE_SEND_WATCH_RESPONSE);
                long begun = times.now();
                for (var message : batch) {
                    responses.send(head(message), message.encodedEvents());
                }
                times.sent(begun, batchEvents, batchResponses);
                batch = new ArrayList<>(4);
                batchBytes = 0;
                batchEvents = 0;
                batchResponses = false;
            }
        }

        /** Clients treat this like a stop of the server: they connect again and continue their watches. */
        @Override
        public void ended() {
            responses.fail(shortOfMemory ? MemberGate.ERRORS.noMemory() : RpcException.of(ErrorCode.STOPPED));
        }

        @Override
        public void failed(RpcException reason) {
            responses.fail(reason);
        }

        @Override
        public long messageBytesMax() {
            return responses instanceof LargeMessage.PacedReceiver paced ? paced.messageBytesMax() : Integer.MAX_VALUE;
        }

        /** Encodes the fields before the events. */
        private Bytes head(WatchMessage message) {
            var reason = message.cancelReason();
            return headers.begin(message.revision(), FIELDS_BYTES + 4 * reason.length())
                    .varint(2, message.watchId())
                    .bool(3, message.created())
                    .bool(4, message.canceled())
                    .varint(5, message.compactRevision())
                    .string(6, reason)
                    .bool(7, message.fragment())
                    .toBytesInPlace();
        }
    }
}
