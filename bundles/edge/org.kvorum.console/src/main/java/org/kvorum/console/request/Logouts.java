// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;
import org.kvorum.text.Json;

/** Ends a login on all members. Thread-safe. */
public record Logouts(KvorumMember member) {
    /** The topic of these queries between members. */
    public static final String TOPIC = "console.logout";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Bytes ENDED = Bytes.utf8("ended");

    /** Invalidates the token of the caller. Responds with the members on which it has {@code remained} valid. */
    public CompletionStage<Json> logOut(Query query) {
        var token = query.caller().token();
        if (token.isEmpty()) {
            throw new ConsoleException(ConsoleException.BAD_REQUEST, "This request has no token.");
        }
        var members = member.cluster().members().stream()
                .filter(info -> !info.name().isEmpty())
                .toList();
        var ends = members.stream().map(info -> end(info, token)).toList();
        return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new Json()
                        .put(
                                "remained",
                                ends.stream()
                                        .flatMap(end -> end.join().stream())
                                        .toList()));
    }

    /** Completes with the name of the member if it may still accept the token. */
    private CompletableFuture<Optional<String>> end(MemberInfo info, String token) {
        var reply = info.id() == member.memberId()
                ? respond(token).thenApply(Optional::of)
                : member.cluster().query(info.id(), TOPIC, token, TIMEOUT);
        return reply.handle((response, failure) ->
                failure == null && response.equals(Optional.of(ENDED)) ? Optional.empty() : Optional.of(info.name()));
    }

    /** Invalidates a token on this member. */
    public CompletableFuture<Bytes> respond(String token) {
        return member.offload(() -> member.users().logOut(token) ? ENDED : Bytes.EMPTY);
    }
}
