// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Command;
import org.kvorum.command.KeyAccess;
import org.kvorum.server.admission.Admission;
import org.kvorum.server.runtime.Lifecycle;

/** Takes requests through the admission to their actions. Their responses fail when the member stops. Thread-safe. */
public record Dispatcher(Admission admission, Writes writes, Lifecycle lifecycle) {
    /** A read of all keys, for requests that show the whole database. */
    static final List<KeyAccess> ALL_KEYS = List.of(KeyAccess.read(KeyRange.prefix(Bytes.EMPTY)));

    /** Admits a command and replicates it. */
    public CompletableFuture<ApplyResult> propose(Command command, Caller caller) {
        return admission.run(
                AdmissionRequest.of(command), caller, true, permitted -> writes.propose(command, permitted));
    }

    <T> CompletableFuture<T> admit(AdmissionRequest request, Caller caller, Supplier<CompletableFuture<T>> action) {
        return admission.run(request, caller, false, permitted -> lifecycle.track(action.get()));
    }

    /** Admits a request without keys. */
    <T> CompletableFuture<T> admit(
            ApiMethod method, String text, Caller caller, Supplier<CompletableFuture<T>> action) {
        return admit(AdmissionRequest.withoutKeys(method, text), caller, action);
    }

    /** Admits a change that is not a command. */
    <T> CompletableFuture<T> change(
            ApiMethod method, String text, Caller caller, Supplier<CompletableFuture<T>> action) {
        return admit(method, text, caller, () -> writes.unlessRefused(action));
    }

    /** Runs the action unless the member has stopped. */
    <T> CompletableFuture<T> unlessStopped(Supplier<CompletableFuture<T>> action) {
        return lifecycle.isStopped() ? RequestException.failed(ErrorCode.STOPPED) : action.get();
    }
}
