// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import org.kvorum.admin.doctor.Doctor;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.concurrent.Futures;

/**
 * Connects one health check to the {@link StatusSource} of each member. It uses the peer port, because the client ports
 * may need credentials that a member does not have. Thread-safe.
 *
 * @param members the member list at the beginning of the check
 */
record StatusSources(KvorumMember member, List<MemberInfo> members, StatusSource own) implements Doctor.Members {
    private static final Duration LINK_CHECK_INTERVAL = Duration.ofMillis(500);

    /** Returns an endpoint for each member. */
    List<String> endpoints() {
        return members.stream().map(this::endpoint).toList();
    }

    /** The diagnosis looks for the failure of a member under its first client URL, but that need not be unique. */
    private String endpoint(MemberInfo info) {
        return info.clientUrls().stream()
                .findFirst()
                .filter(url -> members.stream()
                                .filter(other -> other.clientUrls().contains(url))
                                .count()
                        == 1)
                .orElse(Long.toHexString(info.id()));
    }

    /** Returns what a member reports about itself. */
    CompletableFuture<Inspection> inspect(MemberInfo info) {
        return ask(endpoint(info), ApiMethod.INSPECT.path()).thenApply(Inspection::decode);
    }

    @Override
    public Future<Bytes> call(String endpoint, ApiMethod method, Bytes request) {
        return StatusSource.method(method.path()).isPresent()
                ? ask(endpoint, method.path())
                : failed(method.name() + " is not allowed between peers");
    }

    @Override
    public HttpGetResponse page(String endpoint, String path) throws IOException {
        if (!path.equals(StatusSource.METRICS)) {
            throw new IOException("it has not reported its status");
        }
        try {
            return HttpGetResponse.of(ask(endpoint, path).join().toStringUtf8());
        } catch (CompletionException e) {
            throw new IOException(Futures.unwrap(e).getMessage(), e);
        }
    }

    private CompletableFuture<Bytes> ask(String endpoint, String query) {
        var asked = members.stream()
                .filter(info ->
                        endpoint(info).equals(endpoint) || info.clientUrls().contains(endpoint))
                .findFirst();
        if (asked.isEmpty()) {
            return failed("this member does not know it yet");
        }
        if (asked.get().id() == member.memberId()) {
            return own.respond(query).toCompletableFuture();
        }
        var reply = member.cluster()
                .query(asked.get().id(), StatusSource.TOPIC, query, StatusSource.TIMEOUT)
                .copy();
        failOnBrokenLink(asked.get().id(), reply);
        return reply.exceptionallyCompose(failure ->
                        failed("no response at " + String.join(", ", asked.get().peerUrls())))
                .thenCompose(response -> response.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> CompletableFuture.failedFuture(
                                new Doctor.NotAskedException("it runs etcd, or its console has not started"))));
    }

    /** The verdict about a broken link must not wait for the responses that this link drops. */
    private void failOnBrokenLink(long id, CompletableFuture<?> reply) {
        own.loop().schedule(LINK_CHECK_INTERVAL, () -> {
            if (member.diagnostics()
                    .health()
                    .link(member.memberId(), id)
                    .quality()
                    .isBroken()) {
                reply.completeExceptionally(new IOException("the link is broken"));
            } else if (!reply.isDone()) {
                failOnBrokenLink(id, reply);
            }
        });
    }

    private static <T> CompletableFuture<T> failed(String reason) {
        return CompletableFuture.failedFuture(new IOException(reason));
    }
}
