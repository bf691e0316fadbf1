// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.RequestException;
import org.kvorum.client.rpc.Errors;
import org.kvorum.concurrent.Futures;

/**
 * Converts failures to gRPC errors. In etcd, these services are clients of the member and keep only the strings of its
 * errors, not their codes. So the code is Unknown here, too.
 */
final class RpcFailures {

    private RpcFailures() {}

    static RpcException unknown(String text) {
        return new RpcException(StatusCode.UNKNOWN, text);
    }

    static RpcException canceled() {
        return new RpcException(StatusCode.CANCELED, "context canceled");
    }

    static RpcException of(Throwable wrapped) {
        var failure = Futures.unwrap(wrapped);
        if (failure instanceof RpcException ready) {
            return ready;
        }
        if (failure instanceof KvorumException refused) {
            // etcd has no limits, and clients should see that they may try again.
            return refused.code() == ErrorCode.LIMIT_REACHED ? Errors.status(refused) : unknown(refused.getMessage());
        }
        if (failure instanceof RequestException refused) {
            return of(new KvorumException(refused.error().status(), String.valueOf(refused.getMessage())));
        }
        var error = RpcException.of(failure);
        if (error.code() == StatusCode.UNKNOWN) {
            // with its cause, for the log
            return error;
        }
        var message = failure.getMessage();
        return unknown(message == null ? failure.toString() : message);
    }
}
