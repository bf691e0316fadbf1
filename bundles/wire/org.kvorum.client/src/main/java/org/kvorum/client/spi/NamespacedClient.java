// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ConnectionState;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LeaseState;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Op;
import org.kvorum.api.client.OpResult;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.PutResult;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.concurrent.Futures;

/** A view of a client that adds a prefix to the keys of all requests, and removes it from all results. */
record NamespacedClient(AbstractClient client, Bytes prefix) implements Client, ClientRuntime.Source {
    @Override
    public KvClient keyValue() {
        return prefix.isEmpty() ? client.keyValue() : new Keys(this, client.keyValue());
    }

    @Override
    public Watch watch() {
        return prefix.isEmpty() ? client.watch() : this::watch;
    }

    @Override
    public Leases leases() {
        return prefix.isEmpty() ? client.leases() : new LeasesView(this, client.leases());
    }

    @Override
    public Locks locks() {
        return client.locks(prefix);
    }

    @Override
    public Client namespace(String inner) {
        return new NamespacedClient(client, prefix.concat(Bytes.utf8(inner)));
    }

    @Override
    public ClientRuntime runtime() {
        return client.runtime();
    }

    @Override
    public ConnectionState connectionState() {
        return client.connectionState();
    }

    @Override
    public Subscription onConnectionState(Consumer<ConnectionState> listener) {
        return client.onConnectionState(listener);
    }

    @Override
    public void close() {
        // The owner closes the client.
    }

    private Watch.Watching watch(WatchRequest request, WatchListener listener) {
        var keys = request.keys().stream().map(this::add).toList();
        var prefixed =
                new WatchRequest(keys, request.startRevision(), request.puts(), request.deletes(), request.previous());
        return client.watch().watch(prefixed, new WatchListener() {
            @Override
            public void changed(long revision, List<KeyEvent> events) {
                listener.changed(
                        revision,
                        events.stream().map(NamespacedClient.this::strip).toList());
            }

            @Override
            public void compacted(long fromRevision, long nextRevision) {
                listener.compacted(fromRevision, nextRevision);
            }

            @Override
            public void ended(KvorumException reason) {
                listener.ended(reason);
            }

            @Override
            public String toString() {
                return listener.toString();
            }
        });
    }

    /** The empty key stays empty, so that the server rejects it. */
    private Bytes add(Bytes key) {
        return key.isEmpty() ? key : prefix.concat(key);
    }

    private KeyRange add(KeyRange keys) {
        return keys.isSingle()
                ? KeyRange.single(add(keys.key()))
                : new KeyRange(
                        prefix.concat(keys.key()),
                        keys.isOpen() ? KeyRange.prefix(prefix).rangeEnd() : add(keys.rangeEnd()));
    }

    private Op add(Op op) {
        return switch (op) {
            case Get get -> get.keys(add(get.keys()));
            case Put put -> new Put(add(put.key()), put.value(), put.lease(), put.previous());
            case Delete delete -> new Delete(add(delete.keys()), delete.previous());
            case Txn txn ->
                new Txn(
                        txn.conditions().stream()
                                .map(each -> new TxnCondition(
                                        add(each.keys()), each.target(), each.relation(), each.number(), each.value()))
                                .toList(),
                        txn.success().stream().map(this::add).toList(),
                        txn.failure().stream().map(this::add).toList());
        };
    }

    private Bytes strip(Bytes key) {
        if (!key.startsWith(prefix)) {
            throw new KvorumException(StatusCode.INTERNAL, "the server has sent a key outside the namespace");
        }
        return key.slice(prefix.length(), key.length());
    }

    private KvEntry strip(KvEntry entry) {
        return new KvEntry(
                strip(entry.key()),
                entry.value(),
                entry.createRevision(),
                entry.modRevision(),
                entry.version(),
                entry.lease());
    }

    private KeyEvent strip(KeyEvent event) {
        return new KeyEvent(event.kind(), strip(event.entry()), event.previous().map(this::strip));
    }

    private OpResult strip(OpResult result) {
        return switch (result) {
            case GetResult get ->
                new GetResult(
                        get.revision(), get.entries().stream().map(this::strip).toList(), get.more(), get.count());
            case PutResult put -> new PutResult(put.revision(), put.previous().map(this::strip));
            case DeleteResult delete ->
                new DeleteResult(
                        delete.revision(),
                        delete.deleted(),
                        delete.previous().stream().map(this::strip).toList());
            case TxnResult txn ->
                new TxnResult(
                        txn.revision(),
                        txn.succeeded(),
                        txn.results().stream().map(this::strip).toList());
        };
    }

    private record Keys(NamespacedClient view, KvClient keys) implements KvClient, ClientRuntime.Source {
        @Override
        public ClientRuntime runtime() {
            return view.runtime();
        }

        @Override
        public CompletableFuture<GetResult> get(Get request) {
            return Futures.map(keys.get((Get) view.add(request)), result -> (GetResult) view.strip(result));
        }

        @Override
        public CompletableFuture<PutResult> put(Put request) {
            return Futures.map(keys.put((Put) view.add(request)), result -> (PutResult) view.strip(result));
        }

        @Override
        public CompletableFuture<DeleteResult> delete(Delete request) {
            return Futures.map(keys.delete((Delete) view.add(request)), result -> (DeleteResult) view.strip(result));
        }

        @Override
        public CompletableFuture<TxnResult> txn(Txn request) {
            return Futures.map(keys.txn((Txn) view.add(request)), result -> (TxnResult) view.strip(result));
        }

        @Override
        public CompletableFuture<Long> compact(long revision, boolean physical) {
            return keys.compact(revision, physical);
        }
    }

    private record LeasesView(NamespacedClient view, Leases leases) implements Leases {
        @Override
        public CompletableFuture<HeldLease> hold(Duration ttl) {
            return leases.hold(ttl);
        }

        @Override
        public CompletableFuture<LeaseState> grant(Duration ttl) {
            return leases.grant(ttl);
        }

        @Override
        public CompletableFuture<Duration> renew(long id) {
            return leases.renew(id);
        }

        @Override
        public CompletableFuture<Void> revoke(long id) {
            return leases.revoke(id);
        }

        @Override
        public CompletableFuture<List<Long>> all() {
            return leases.all();
        }

        @Override
        public CompletableFuture<LeaseState> state(long id, boolean keys) {
            var own = KeyRange.prefix(view.prefix);
            return Futures.map(
                    leases.state(id, keys),
                    state -> new LeaseState(
                            id,
                            state.granted(),
                            state.remaining(),
                            state.keys().stream()
                                    .filter(own::contains)
                                    .map(view::strip)
                                    .toList()));
        }
    }
}
