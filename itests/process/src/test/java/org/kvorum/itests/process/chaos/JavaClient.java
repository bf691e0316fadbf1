// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Op;
import org.kvorum.api.client.OpResult;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.PutResult;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.KeyRange;
import org.kvorum.checker.history.Compare;
import org.kvorum.checker.history.HistoryRecorder;
import org.kvorum.checker.history.KeyValue;
import org.kvorum.checker.history.Outcome;
import org.kvorum.checker.history.Request;
import org.kvorum.checker.history.Response;
import org.kvorum.checker.history.Watch;
import org.kvorum.checker.history.WatchEvent;
import org.kvorum.checker.history.WatchMessage;
import org.kvorum.client.KvorumClient;
import org.kvorum.concurrent.Futures;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.process.cluster.Security;

/**
 * Kvorum's own client, with its repetitions and its changes of the member. The history has only what an application
 * sees. So the checker finds a write that was executed twice, one that was executed although the client says that it
 * was not, and a gap or a repetition in a watch that has lost its streams.
 */
final class JavaClient implements AutoCloseable {
    private final KvorumClient client;

    JavaClient(Endpoints endpoints) {
        client = Security.apply(KvorumClient.builder())
                .endpoints(endpoints.all())
                .syncEndpoints(Duration.ofSeconds(1))
                .timeout(Duration.ofSeconds(3))
                .connect();
    }

    /** Makes a request for keys; returns nothing for the other kinds. */
    Optional<Outcome> send(Request request) {
        var keys = client.keyValue();
        CompletableFuture<? extends OpResult> reply = switch (request) {
            case Request.Range _ -> keys.get((Get) op(request));
            case Request.Put _ -> keys.put((Put) op(request));
            case Request.Delete _ -> keys.delete((Delete) op(request));
            case Request.Txn _ -> keys.txn((Txn) op(request));
            default -> null;
        };
        if (reply == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Outcome.Done(response(reply.join())));
        } catch (CompletionException e) {
            var error = (KvorumException) Futures.unwrap(e);
            return Optional.of(
                    error.isIndeterminate()
                            ? Outcome.UNKNOWN
                            : new Outcome.Refused(
                                    switch (error.code()) {
                                        case LEASE_NOT_FOUND -> Outcome.Reason.LEASE_NOT_FOUND;
                                        case COMPACTED -> Outcome.Reason.COMPACTED;
                                        case FUTURE_REVISION -> Outcome.Reason.FUTURE_REVISION;
                                        default -> Outcome.Reason.OTHER;
                                    }));
        }
    }

    /**
     * Watches all keys of the load. In the history, only a compaction begins another watch.
     *
     * @return waits until the watch has seen a revision
     */
    java.util.function.LongConsumer watch(int number, long start, HistoryRecorder recorder, Clock clock) {
        var listener = new WatchListener() {
            private int id = begin(start);

            private int begin(long from) {
                var all = org.kvorum.checker.history.KeyRange.prefix(LoadClient.PREFIX);
                int begun = recorder.watch(new Watch(-1, number, all, from, false, false, false, List.of()));
                recorder.received(begun, WatchMessage.created(clock.now(), from - 1));
                return begun;
            }

            @Override
            public void changed(long revision, List<org.kvorum.api.client.KeyEvent> events) {
                var recorded =
                        events.stream().map(event -> new WatchEvent(event.isDelete(), pair(event.entry()), null));
                recorder.received(id, WatchMessage.events(clock.now(), revision, recorded.toList()));
            }

            @Override
            public void compacted(long fromRevision, long nextRevision) {
                recorder.received(id, WatchMessage.canceled(clock.now(), nextRevision, nextRevision));
                id = begin(nextRevision);
            }
        };
        var watching = client.watch()
                .watch(WatchRequest.of(KeyRange.prefix(LoadClient.PREFIX)).from(start), listener);
        return revision -> KvorumCluster.await(
                "the watch of the Java client to reach revision " + revision,
                Duration.ofMinutes(3),
                () -> Optional.of(watching.nextRevision()).filter(next -> next > revision));
    }

    private static Op op(Request request) {
        if (request instanceof Request.Range range) {
            var get = Get.of(keys(range.range())).at(range.revision()).limit(range.limit());
            return range.serializable() ? get.local() : get;
        } else if (request instanceof Request.Put put) {
            return new Put(put.key(), Values.expand(put.value()), put.lease(), put.prevKv());
        } else if (request instanceof Request.Delete delete) {
            return new Delete(keys(delete.range()), delete.prevKv());
        }
        var txn = (Request.Txn) request;
        return new Txn(
                txn.compares().stream().map(JavaClient::condition).toList(),
                txn.success().stream().map(JavaClient::op).toList(),
                txn.failure().stream().map(JavaClient::op).toList());
    }

    private static TxnCondition condition(Compare compare) {
        var target = compare.target().name().replaceFirst("CREATE|MOD", "$0_REVISION");
        return new TxnCondition(
                keys(compare.range()),
                TxnCondition.Target.valueOf(target),
                TxnCondition.Relation.valueOf(compare.result().name()),
                compare.number(),
                compare.value());
    }

    private static KeyRange keys(org.kvorum.checker.history.KeyRange range) {
        return new KeyRange(range.key(), range.end());
    }

    private static Response response(OpResult result) {
        if (result instanceof GetResult found) {
            return new Response.Ranged(found.revision(), pairs(found.entries()), found.count());
        } else if (result instanceof PutResult put) {
            return new Response.Written(
                    put.revision(), put.previous().map(JavaClient::pair).orElse(null));
        } else if (result instanceof DeleteResult deleted) {
            return new Response.Deleted(deleted.revision(), deleted.deleted(), pairs(deleted.previous()));
        }
        var txn = (TxnResult) result;
        return new Response.TxnDone(
                txn.revision(),
                txn.succeeded(),
                txn.results().stream().map(JavaClient::response).toList());
    }

    private static List<KeyValue> pairs(List<KvEntry> entries) {
        return entries.stream().map(JavaClient::pair).toList();
    }

    private static KeyValue pair(KvEntry entry) {
        return new KeyValue(
                entry.key(),
                Values.abbreviate(entry.value()),
                entry.createRevision(),
                entry.modRevision(),
                entry.version(),
                entry.lease());
    }

    @Override
    public void close() {
        client.close();
    }
}
