// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.fake;

import java.util.Optional;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.rpc.RpcContext;

/** The context of a call without metadata, which is never canceled. */
public record FakeContext(Caller caller, String remoteAddress) implements RpcContext {
    /** Returns the context of a user. */
    public static FakeContext user(String name) {
        return new FakeContext(Caller.user(name, 1, ""), "192.0.2.1:5");
    }

    @Override
    public Optional<String> metadata(String name) {
        return Optional.empty();
    }

    @Override
    public void onCancel(Runnable action) {}

    @Override
    public boolean isCancelled() {
        return false;
    }
}
