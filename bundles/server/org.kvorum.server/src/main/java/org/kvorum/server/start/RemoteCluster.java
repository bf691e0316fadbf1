// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.Futures;
import org.kvorum.server.settings.ReleaseVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the running members of a cluster, for a member that has no data yet. Its methods block.
 *
 * @param configured the members from {@code --initial-cluster}
 * @param own this member among them
 */
record RemoteCluster(PeerClient client, InitialCluster configured, MemberInfo own) {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteCluster.class);

    /** A member that joins cannot start without a response. */
    private static final Duration JOINER_TIMEOUT = Duration.ofSeconds(5);

    /** Returns the peer URLs of the other members. */
    List<String> urls() {
        return configured.members().stream()
                .filter(member -> !member.name().equals(own.name()))
                .flatMap(member -> member.peerUrls().stream())
                .toList();
    }

    /**
     * Requests the member list from all other members in parallel. Returns one of the responses, or empty if there is
     * none. Warns of each member that does not respond.
     */
    Optional<PeerClient.MemberList> askAsJoiner() {
        return ask(url -> client.members(List.of(url), JOINER_TIMEOUT).whenComplete((list, failure) -> {
            if (failure != null) {
                var address = url + "/members";
                var reason = String.valueOf(Futures.unwrap(failure).getMessage())
                        .replace("no response from " + url + ": ", "");
                LOG.atWarn()
                        .addKeyValue("address", address)
                        .addKeyValue("error", "Get \"" + address + "\": " + reason)
                        .log("failed to get cluster response");
            }
        }));
    }

    private Optional<PeerClient.MemberList> ask(Function<String, CompletionStage<PeerClient.MemberList>> query) {
        return answers(query).values().stream()
                .filter(list -> !list.members().isEmpty())
                .findFirst();
    }

    /**
     * Returns the id that the running cluster has assigned to this member.
     *
     * @throws StartException if {@code --initial-cluster} and the running cluster differ
     */
    long ownId(PeerClient.MemberList existing) {
        if (existing.members().size() != configured.members().size()) {
            throw mismatch(
                    "member count is unequal: --initial-cluster lists "
                            + configured.members().size() + ", the cluster has "
                            + existing.members().size() + " (including added members; was 'member add' run?)",
                    existing);
        }
        for (var member : configured.members()) {
            idOf(member, existing);
        }
        return idOf(own, existing);
    }

    private static long idOf(MemberInfo member, PeerClient.MemberList existing) {
        var urls = new TreeSet<>(member.peerUrls());
        return existing.members().stream()
                .filter(known -> urls.equals(new TreeSet<>(known.peerUrls())))
                .findFirst()
                .orElseThrow(() -> mismatch(
                        "unmatched member while checking PeerURLs: no member of the cluster has the peer URLs "
                                + String.join(",", urls) + " of " + member.name(),
                        existing))
                .id();
    }

    private static StartException mismatch(String what, PeerClient.MemberList existing) {
        var found = new StringBuilder();
        existing.members().forEach(member -> found.append(found.isEmpty() ? "" : "; ")
                .append(Long.toHexString(member.id()))
                .append(' ')
                .append(member.name().isEmpty() ? "(not started)" : member.name())
                .append('=')
                .append(String.join(",", member.peerUrls())));
        return new StartException("error validating peerURLs: " + what + ". The running cluster consists of: " + found);
    }

    /**
     * Checks that the versions of all responding members are compatible with this one.
     *
     * @throws StartException if the cluster runs a newer version than this member, or if a member is too old
     */
    void checkVersions() {
        answers(url -> client.version(List.of(url), JOINER_TIMEOUT)).forEach((url, versions) -> {
            ReleaseVersion.parseShort(versions.cluster())
                    .filter(version -> ReleaseVersion.own().compareTo(version) < 0)
                    .ifPresent(version -> {
                        throw new StartException("incompatible with current running cluster: the member at " + url
                                + " runs cluster version " + versions.cluster() + ", this one supports up to "
                                + KvorumMember.ETCD_VERSION + "; start a newer Kvorum");
                    });
            ReleaseVersion.parse(versions.server())
                    .filter(version -> version.compareTo(ReleaseVersion.SUPPORTED_LOWEST) < 0)
                    .ifPresent(version -> {
                        throw new StartException("incompatible with current running cluster: the member at " + url
                                + " runs version " + versions.server()
                                + ", which cannot apply all entries that this one proposes;"
                                + " upgrade it to " + ReleaseVersion.SUPPORTED_LOWEST.brief() + " first");
                    });
        });
    }

    /** Queries all other members in parallel, and returns the responses by URL. */
    private <T> Map<String, T> answers(Function<String, CompletionStage<T>> query) {
        var pending = new LinkedHashMap<String, CompletableFuture<Optional<T>>>();
        for (var url : urls()) {
            pending.put(
                    url,
                    query.apply(url)
                            .handle((response, failure) -> received(url, response, failure))
                            .toCompletableFuture());
        }
        var answers = new LinkedHashMap<String, T>();
        pending.forEach((url, response) -> response.join().ifPresent(received -> answers.put(url, received)));
        return answers;
    }

    private static <T> Optional<T> received(String url, @Nullable T response, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.atDebug()
                    .addKeyValue("url", url)
                    .addKeyValue("reason", failure.toString())
                    .log("no response from peer");
        }
        return Optional.ofNullable(response);
    }
}
