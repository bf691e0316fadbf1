// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;

/** An HTTP client whose running requests can be aborted from another thread. Thread-safe. */
final class AbortableHttp implements SdkHttpClient {
    private final SdkHttpClient client;
    private final Set<ExecutableHttpRequest> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();

    AbortableHttp(SdkHttpClient client) {
        this.client = client;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        var prepared = client.prepareRequest(request);
        // The parts of an unfinished upload would stay in the bucket, so their removal is still sent.
        if (request.httpRequest().method() == SdkHttpMethod.DELETE
                && request.httpRequest()
                        .firstMatchingRawQueryParameter("uploadId")
                        .isPresent()) {
            return prepared;
        }
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                running.add(prepared);
                try {
                    if (isClosed()) {
                        prepared.abort();
                        throw AbortedException.create("the backup target is closed");
                    }
                    return prepared.call();
                } finally {
                    running.remove(prepared);
                }
            }

            @Override
            public void abort() {
                prepared.abort();
            }
        };
    }

    boolean isClosed() {
        return closed.get();
    }

    /** Rejects later requests; returns whether this is the first call. */
    boolean refuseMore() {
        return !closed.getAndSet(true);
    }

    /** Aborts the running requests. May block. */
    @Override
    public void close() {
        running.forEach(ExecutableHttpRequest::abort);
        client.close();
    }
}
