// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin;

import java.util.Optional;
import java.util.function.Consumer;
import org.kvorum.api.client.KvorumException;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

/** A {@link ResumingWatch} for one thread that waits for its responses. Any thread may close it. */
public final class BlockingWatch implements AutoCloseable {
    private final ResponseQueue<WatchResponse> responses = new ResponseQueue<>(WatchResponse.parser());
    private final ResumingWatch watch;

    /**
     * Starts a watch.
     *
     * @param onStop registers a listener that closes the watch when the operation is stopped
     */
    public BlockingWatch(RpcClient client, WatchCreateRequest request, Consumer<Runnable> onStop) {
        var listener = new ResumingWatch.Listener() {
            @Override
            public void received(org.kvorum.client.rpc.WatchResponse response) {
                if (!response.created() || response.canceled()) {
                    responses.send(response.encoded());
                }
            }

            @Override
            public void ended(KvorumException reason) {
                responses.fail(Errors.status(reason));
            }

            @Override
            public boolean isReady() {
                return responses.isReady();
            }
        };
        var source = client.watches(CallOptions.REQUIRE_LEADER);
        watch = new ResumingWatch(source, BlockingRpc.encode(request), new SerialExecutor(Runnable::run), listener)
                .start();
        responses.from(watch::ready, watch::close);
        onStop.accept(responses::close);
    }

    /** Requests a progress notification: the revision up to which all events were sent. */
    public void requestProgress() {
        watch.requestProgress();
    }

    /**
     * Waits for events, a progress notification, or the canceled response that ends the watch; empty if the watch was
     * closed or the operation was stopped.
     */
    public Optional<WatchResponse> next() {
        try {
            return responses.next();
        } catch (KvorumException end) {
            var canceled = WatchResponse.newBuilder().setCanceled(true).setCancelReason(GoStatus.told(end));
            return Thread.currentThread().isInterrupted() ? Optional.empty() : Optional.of(canceled.build());
        }
    }

    /** Returns why a watch was canceled. */
    public static String reason(WatchResponse response) {
        if (response.getCompactRevision() != 0) {
            return "etcdserver: mvcc: required revision has been compacted";
        }
        return response.getCancelReason().isEmpty()
                ? "etcdserver: mvcc: required revision is a future revision"
                : response.getCancelReason();
    }

    @Override
    public void close() {
        responses.close();
    }
}
