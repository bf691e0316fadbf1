// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.PutResult;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.client.spi.ClientRuntime;

/** Takes requests from any thread, and runs them on the threads of the member. */
final class SubmittedKeyValue implements KvClient, ClientRuntime.Source {
    private final MemberKeys keys;
    private final KvClient direct;
    private final @Nullable ApplicationCalls application;

    /**
     * Creates the service.
     *
     * @param application {@code null} for the client's own requests, whose stages do not block
     */
    SubmittedKeyValue(KvorumMember member, @Nullable ApplicationCalls application) {
        this.keys = member.keys();
        this.direct = new LocalKeyValue(member, Caller::process);
        this.application = application;
    }

    @Override
    public ClientRuntime runtime() {
        return Objects.requireNonNull(application, "not the service of an application")
                .runtime();
    }

    @Override
    public CompletableFuture<GetResult> get(Get request) {
        return submit(() -> direct.get(request));
    }

    @Override
    public CompletableFuture<PutResult> put(Put request) {
        return submit(() -> direct.put(request));
    }

    @Override
    public CompletableFuture<DeleteResult> delete(Delete request) {
        return submit(() -> direct.delete(request));
    }

    @Override
    public CompletableFuture<TxnResult> txn(Txn request) {
        return submit(() -> direct.txn(request));
    }

    @Override
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return submit(() -> direct.compact(revision, physical));
    }

    private <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> request) {
        return application == null
                ? ClientExceptions.convert(keys.submit(request))
                : application.start(() -> keys.submit(request));
    }
}
