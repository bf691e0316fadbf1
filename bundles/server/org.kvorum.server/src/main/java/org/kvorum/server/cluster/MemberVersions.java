// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.server.settings.ReleaseVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the versions of all members. Thread-safe.
 *
 * @param own the version that counts for this member
 */
public record MemberVersions(long memberId, Membership membership, Supplier<PeerClient> client, ReleaseVersion own) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberVersions.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /**
     * Completes with the version of each member, in the order of the membership; empty for a member without a valid
     * response.
     */
    CompletableFuture<List<Optional<ReleaseVersion>>> ask() {
        var answers = new ArrayList<CompletableFuture<Optional<ReleaseVersion>>>();
        for (var member : membership.members()) {
            answers.add(
                    member.id() == memberId
                            ? CompletableFuture.completedFuture(Optional.of(own))
                            : ask(member.id(), member.peerUrls()));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<Optional<ReleaseVersion>> ask(long id, List<String> urls) {
        return client.get()
                .version(urls, TIMEOUT)
                .handle((versions, failure) -> {
                    if (failure != null) {
                        LOG.atDebug()
                                .addKeyValue("remote-member-id", Long.toHexString(id))
                                .addKeyValue("error", failure)
                                .log("failed to get version of remote member");
                        return Optional.<ReleaseVersion>empty();
                    }
                    return ReleaseVersion.parse(versions.server());
                })
                .toCompletableFuture();
    }
}
