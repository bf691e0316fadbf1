// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.raft.BootstrapEntries;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.HardState;
import org.kvorum.server.settings.ReleaseVersion;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the cluster of a member without a log, from its flags and the outcome of its recovery. */
public final class InitialMembers {
    private static final Logger LOG = LoggerFactory.getLogger(InitialMembers.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final MemberParts parts;
    private final ServerSettings options;
    private final InitialCluster cluster;
    private final MemberInfo own;

    /**
     * The initial identity of a new member.
     *
     * @param bootstrap the first entries of its log
     * @param remotes the members of the existing cluster that it joins; otherwise empty
     */
    record Result(long memberId, long clusterId, BootstrapEntries bootstrap, List<MemberInfo> remotes) {}

    /** Reads the flags; throws {@link StartException} if they contradict each other. */
    private InitialMembers(MemberParts parts, ServerSettings options) {
        this.parts = parts;
        this.options = options;
        this.cluster = initialCluster();
        this.own = ownMember();
    }

    /** Returns the initial members in the settings; throws {@link StartException} if this member is not one of them. */
    public static InitialCluster initialMembers(MemberParts parts, ServerSettings options) {
        return new InitialMembers(parts, options).cluster;
    }

    /**
     * Returns the initial identity of this member. Blocks.
     *
     * @param recovered what the recovery has found out; {@code null} to bootstrap without a check
     * @throws StartException if this member must not start
     */
    static Result place(MemberParts parts, ServerSettings options, @Nullable RecoveryOutcome recovered) {
        if (recovered instanceof RecoveryOutcome.Join join) {
            checkVersions(parts, options, join);
            return new Result(join.memberId(), join.clusterId(), BootstrapEntries.NONE, join.members());
        }
        if (recovered instanceof RecoveryOutcome.Restart) {
            throw new NoDataException();
        }
        var initial = new InitialMembers(parts, options);
        if (recovered instanceof RecoveryOutcome.Bootstrap found) {
            return initial.found(found.term(), found.clusterId());
        }

        return initial.found(0, initial.cluster.clusterId());
    }

    /** Returns the initial identity of an initial member that does not vote up to the term. */
    private Result found(long term, long clusterId) {
        var initialMembers = new ArrayList<ConfChange>();
        cluster.members()
                .forEach(member -> initialMembers.add(parts.memberships().bootstrapChange(member)));
        var bootstrap = BootstrapEntries.of(initialMembers);
        var state = bootstrap.hardState();
        if (state.term() < term) {
            bootstrap = new BootstrapEntries(bootstrap.entries(), new HardState(term, own.id(), state.commit()));
        }
        return new Result(own.id(), clusterId, bootstrap, List.of());
    }

    /** Refuses a join if the cluster runs a newer version, or if a member that responds is too old. */
    private static void checkVersions(MemberParts parts, ServerSettings options, RecoveryOutcome.Join join) {
        try (var client = parts.openClient(options)) {
            var pending = new LinkedHashMap<String, CompletableFuture<PeerVersions>>();
            join.members().stream()
                    .filter(member -> member.id() != join.memberId())
                    .flatMap(member -> member.peerUrls().stream())
                    .forEach(url -> pending.put(
                            url, client.version(List.of(url), TIMEOUT).toCompletableFuture()));
            pending.forEach((url, response) -> {
                try {
                    requireCompatible(url, response.join());
                } catch (CompletionException e) {
                    LOG.atDebug().addKeyValue("reason", e.getCause()).log("no response from peer");
                }
            });
        }
    }

    private static void requireCompatible(String url, PeerVersions versions) {
        var refusal = "incompatible with current running cluster: the member at " + url;
        if (ReleaseVersion.parseShort(versions.cluster())
                .filter(version -> ReleaseVersion.own().compareTo(version) < 0)
                .isPresent()) {
            throw new StartException(refusal + " runs cluster version " + versions.cluster()
                    + ", this one supports up to " + KvorumMember.ETCD_VERSION + "; start a newer Kvorum");
        }
        if (ReleaseVersion.parse(versions.server())
                .filter(version -> version.compareTo(ReleaseVersion.SUPPORTED_LOWEST) < 0)
                .isPresent()) {
            throw new StartException(refusal + " runs version " + versions.server()
                    + ", which cannot apply all entries that this one proposes; upgrade it to "
                    + ReleaseVersion.SUPPORTED_LOWEST.brief() + " first");
        }
    }

    private InitialCluster initialCluster() {
        try {
            return parts.memberships()
                    .initial(options.get(Setting.INITIAL_CLUSTER), options.get(Setting.INITIAL_CLUSTER_TOKEN));
        } catch (IllegalArgumentException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private MemberInfo ownMember() {
        var self = cluster.members().stream()
                .filter(member -> member.name().equals(options.name()))
                .findFirst()
                .orElseThrow(() -> new StartException("couldn't find local name \"" + options.name()
                        + "\" in the initial cluster configuration \""
                        + options.get(Setting.INITIAL_CLUSTER) + "\""));
        var advertised = new TreeSet<>(options.get(Setting.INITIAL_ADVERTISE_PEER_URLS));
        if (!ResolvedUrls.same(advertised, self.peerUrls())) {
            throw new StartException(mismatch(advertised, self.peerUrls())
                    + " (the URLs of this member in both flags must be the same, or resolve to the same addresses)");
        }
        return self;
    }

    /** Returns etcd's message, except that it quotes the real {@code --initial-cluster}. */
    private String mismatch(Set<String> advertised, List<String> listed) {
        var missing = listed.stream()
                .filter(url -> !advertised.contains(url))
                .map(url -> options.name() + "=" + url)
                .toList();
        if (!missing.isEmpty()) {
            return "--initial-cluster has " + String.join(",", missing)
                    + " but missing from --initial-advertise-peer-urls=" + String.join(",", advertised);
        }
        var extra = advertised.stream().filter(url -> !listed.contains(url)).toList();
        return "--initial-advertise-peer-urls has " + String.join(",", extra) + " but missing from --initial-cluster="
                + options.get(Setting.INITIAL_CLUSTER);
    }
}
