// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Instant;
import java.util.HashMap;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Replacement;

/**
 * What the repair of a member must remember across restarts. See {@link RepairStateFile}.
 *
 * @param clusterId the cluster that this data directory belongs to; 0 if it has never been part of one
 * @param memberId the ID under which it has last run, or that it is replacing; 0 if none
 * @param salt for the cluster ID that this member has announced for a bootstrap; 0 if none
 * @param rebuilds the rebuilds of the store
 * @param vainRebuilds how many of them were made since the member last ran
 * @param replacement the mark of the member that replaces the old ID; {@code null} if none
 * @param replacementPending whether it has proposed to remove its old ID, and has not taken a new one yet
 * @param listed the IDs of the current members that {@code --members-file} has named at any time
 */
record RepairState(
        long clusterId,
        long memberId,
        long salt,
        RepairBackoff rebuilds,
        int vainRebuilds,
        @Nullable Replacement replacement,
        boolean replacementPending,
        Set<Long> listed) {
    static final RepairState NONE = new RepairState(0, 0, 0, RepairBackoff.NONE, 0, null, false, Set.of());

    RepairState bootstrapping(long announced) {
        return new RepairState(
                clusterId, memberId, announced, rebuilds, vainRebuilds, replacement, replacementPending, listed);
    }

    RepairState rebuilt(Instant now) {
        return new RepairState(
                clusterId,
                memberId,
                salt,
                rebuilds.plus(now),
                vainRebuilds + 1,
                replacement,
                replacementPending,
                listed);
    }

    RepairState replacing(long cluster, long oldId, Replacement mark) {
        return new RepairState(cluster, oldId, 0, rebuilds, vainRebuilds, mark, true, listed);
    }

    /** A member that takes an ID which it has not added itself is not a replacement. */
    RepairState joining(long cluster) {
        return new RepairState(
                cluster,
                memberId,
                0,
                rebuilds,
                vainRebuilds,
                replacementPending ? replacement : null,
                replacementPending,
                listed);
    }

    RepairState running(long cluster, long member) {
        boolean same = cluster == clusterId && (replacementPending || member == memberId);
        return new RepairState(cluster, member, 0, rebuilds, 0, same ? replacement : null, false, listed);
    }

    RepairState listing(Set<Long> ids) {
        return new RepairState(clusterId, memberId, salt, rebuilds, vainRebuilds, replacement, replacementPending, ids);
    }

    /** Returns one line of {@code name=value} pairs. */
    String text() {
        return "cluster-id=" + Long.toHexString(clusterId) + " member-id=" + Long.toHexString(memberId) + " salt="
                + Long.toHexString(salt) + " rebuilds=" + rebuilds.repairs() + " last-rebuild=" + rebuilds.last()
                + " ineffective-rebuilds=" + vainRebuilds + " replacement-pending=" + replacementPending
                + " listed=" + listed.stream().map(Long::toHexString).sorted().collect(Collectors.joining(","))
                + (replacement == null
                        ? ""
                        : " voter=" + replacement.voter() + " replacements=" + replacement.repairs()
                                + " last-replacement=" + replacement.time());
    }

    /**
     * Parses a {@link #text}; throws {@link IllegalArgumentException} or {@link DateTimeException} if it is malformed.
     */
    static RepairState parse(String text) {
        var fields = new HashMap<String, String>();
        for (var pair : text.split(" ", -1)) {
            int equals = pair.indexOf('=');
            fields.put(pair.substring(0, Math.max(0, equals)), pair.substring(equals + 1));
        }
        UnaryOperator<String> field = name -> fields.getOrDefault(name, "");
        return new RepairState(
                Long.parseUnsignedLong(field.apply("cluster-id"), 16),
                Long.parseUnsignedLong(field.apply("member-id"), 16),
                Long.parseUnsignedLong(field.apply("salt"), 16),
                new RepairBackoff(
                        Integer.parseInt(field.apply("rebuilds")), Instant.parse(field.apply("last-rebuild"))),
                Integer.parseInt(field.apply("ineffective-rebuilds")),
                fields.containsKey("voter")
                        ? new Replacement(
                                Boolean.parseBoolean(field.apply("voter")),
                                Integer.parseInt(field.apply("replacements")),
                                Instant.parse(field.apply("last-replacement")))
                        : null,
                Boolean.parseBoolean(field.apply("replacement-pending")),
                Stream.of(field.apply("listed").split(",", -1))
                        .filter(id -> !id.isEmpty())
                        .map(id -> Long.parseUnsignedLong(id, 16))
                        .collect(Collectors.toSet()));
    }
}
