// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.osgi.service.component.annotations.Component;

/** Creates memberships that are stored in a backend. */
@Component
public final class BackendMembershipFactory implements MembershipFactory {
    @Override
    public Membership open(Backend backend, int learnersMax) {
        return new BackendMembership(backend, learnersMax);
    }

    @Override
    public Membership inMemory(Bytes legacyStore, int learnersMax) {
        return new BackendMembership(legacyStore, learnersMax);
    }

    @Override
    public InitialCluster initial(String initialCluster, String token) {
        var urlsByName = new LinkedHashMap<String, TreeSet<String>>();
        for (var pair : initialCluster.split(",", -1)) {
            int equals = pair.indexOf('=');
            if (equals <= 0 || equals == pair.length() - 1) {
                throw new IllegalArgumentException("--initial-cluster: \"" + pair + "\" is not of the form name=url");
            }
            urlsByName
                    .computeIfAbsent(pair.substring(0, equals), name -> new TreeSet<>())
                    .add(pair.substring(equals + 1));
        }
        var members = new ArrayList<MemberInfo>();
        urlsByName.forEach((name, urls) -> members.add(new MemberInfo(
                MemberIds.member(urls, token, OptionalLong.empty()), name, List.copyOf(urls), List.of(), false)));
        members.sort(Comparator.comparing(MemberInfo::id, Long::compareUnsigned));
        var all = members.stream().flatMap(member -> member.peerUrls().stream()).toList();
        if (Set.copyOf(all).size() < all.size()) {
            throw new IllegalArgumentException("initial cluster "
                    + String.join(",", new TreeSet<>(List.of(initialCluster.split(",", -1)))) + " has duplicate url");
        }
        return new InitialCluster(
                MemberIds.cluster(members.stream().map(MemberInfo::id).toList()), members);
    }

    @Override
    public ConfChange bootstrapChange(MemberInfo member) {
        return new ConfChange(0, ConfChangeType.ADD_NODE, member.id(), new MemberJson(member, false).encode());
    }

    @Override
    public ConfChange addition(long requestId, List<String> peerUrls, boolean learner, long unixSeconds) {
        long id = MemberIds.member(peerUrls, "", OptionalLong.of(unixSeconds));
        return addition(
                requestId, new MemberInfo(id, "", peerUrls.stream().sorted().toList(), List.of(), learner));
    }

    private ConfChange addition(long requestId, MemberInfo member) {
        var type = member.learner() ? ConfChangeType.ADD_LEARNER_NODE : ConfChangeType.ADD_NODE;
        return new ConfChange(requestId, type, member.id(), new MemberJson(member, false).encode());
    }

    @Override
    public ConfChange replacement(MemberInfo learner, Replacement mark) {
        return new ConfChange(
                0, ConfChangeType.ADD_LEARNER_NODE, learner.id(), new MemberJson(learner, false, mark).encode());
    }

    @Override
    public ConfChange forcedRemoval(long id) {
        return new ConfChange(0, ConfChangeType.REMOVE_NODE, id, BackendMembership.FORCED);
    }

    @Override
    public ConfChange pendingReplacement(long id) {
        return new ConfChange(0, ConfChangeType.REMOVE_NODE, id, BackendMembership.PENDING_REPLACEMENT);
    }

    @Override
    public ConfChange promotion(long requestId, long id) {
        var member = new MemberInfo(id, "", List.of(), List.of(), false);
        return new ConfChange(requestId, ConfChangeType.ADD_NODE, id, new MemberJson(member, true).encode());
    }

    @Override
    public ConfChange update(long requestId, long id, List<String> peerUrls) {
        var member = new MemberInfo(id, "", peerUrls, List.of(), false);
        return new ConfChange(requestId, ConfChangeType.UPDATE_NODE, id, new MemberJson(member, false).encode());
    }
}
