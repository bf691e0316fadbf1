// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cluster;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;
import org.kvorum.text.Json;

/**
 * The membership in the format of etcd's v2 store, a tree of paths. Snapshots still contain it: members up to 3.6
 * cannot start from a snapshot without it, and members up to 3.5 trust it more than the database that is sent with it.
 *
 * <pre>
 * /0/members/&lt;id&gt;/raftAttributes   {"peerURLs":[…],"isLearner":true}
 * /0/members/&lt;id&gt;/attributes       {"name":"…","clientURLs":[…]}      once published
 * /0/removed_members/&lt;id&gt;
 * /0/version                       3.5.0                              once decided
 * /1                               (formerly the keys)
 * </pre>
 *
 * @param members the members
 * @param removed the ids of removed members, which are never used again
 * @param version the cluster version, empty while there is none
 */
record LegacyStore(Collection<MemberInfo> members, Set<Long> removed, String version) {
    /** Go's zero time: the expiry of a key that never expires. */
    private static final String NEVER = "0001-01-01T00:00:00Z";

    private static final int HISTORY_CAPACITY = 1000;
    private static final int STORE_VERSION = 2;

    LegacyStore {
        members = List.copyOf(members);
        removed = Set.copyOf(removed);
    }

    // ------------------------------------------------------------ writing

    Bytes encode() {
        var cluster = new Json().put("members", membersNode());
        if (!removed.isEmpty()) {
            var gone = new Json();
            for (long id : new TreeSet<>(removed)) {
                var hex = MemberIds.hex(id);
                gone.put(hex, leaf("/0/removed_members/" + hex, ""));
            }
            cluster.put("removed_members", directory("/0/removed_members", gone));
        }
        if (!version.isEmpty()) {
            cluster.put("version", leaf("/0/version", version));
        }
        var top = new Json().put("0", directory("/0", cluster)).put("1", directory("/1", new Json()));
        var store = new Json()
                .put("Root", directory("/", top))
                .put("WatcherHub", emptyHub())
                .put("CurrentIndex", 0)
                .put("Stats", new Json())
                .put("CurrentVersion", STORE_VERSION);
        return Bytes.utf8(store.toString());
    }

    private Json membersNode() {
        var nodes = new Json();
        for (var member : members) {
            var path = "/0/members/" + MemberIds.hex(member.id());
            var parts = new Json().put("raftAttributes", leaf(path + "/raftAttributes", raftAttributes(member)));
            if (!member.name().isEmpty() || !member.clientUrls().isEmpty()) {
                parts.put("attributes", leaf(path + "/attributes", attributes(member)));
            }
            nodes.put(MemberIds.hex(member.id()), directory(path, parts));
        }
        return directory("/0/members", nodes);
    }

    private static String raftAttributes(MemberInfo member) {
        return new Json()
                .put("peerURLs", member.peerUrls())
                .putNonEmpty("isLearner", member.learner())
                .toString();
    }

    private static String attributes(MemberInfo member) {
        return new Json()
                .put("name", member.name())
                .put("clientURLs", member.clientUrls())
                .toString();
    }

    private static Json directory(String path, Json children) {
        return node(path, "", children);
    }

    private static Json leaf(String path, String value) {
        return node(path, value, null);
    }

    private static Json node(String path, String value, @Nullable Json children) {
        return new Json()
                .put("Path", path)
                .put("CreatedIndex", 0)
                .put("ModifiedIndex", 0)
                .put("ExpireTime", NEVER)
                .put("Value", value)
                .put("Children", children);
    }

    /** The array must have {@code HISTORY_CAPACITY} elements, because etcd reads up to the capacity without a check. */
    private static Json emptyHub() {
        var queue = new Json()
                .put("Events", new Object[HISTORY_CAPACITY])
                .put("Size", 0)
                .put("Front", 0)
                .put("Back", 0)
                .put("Capacity", HISTORY_CAPACITY);
        return new Json()
                .put(
                        "EventHistory",
                        new Json().put("Queue", queue).put("StartIndex", 0).put("LastIndex", 0));
    }

    // ------------------------------------------------------------ reading

    /**
     * Parses the membership and ignores everything else.
     *
     * @throws IllegalArgumentException if the data is malformed
     */
    static LegacyStore decode(Bytes data) {
        return read(data, LegacyStore::membership);
    }

    /**
     * Returns the path of a key, user or role; empty if there are none.
     *
     * @throws IllegalArgumentException if the data is malformed
     */
    static Optional<String> firstKey(Bytes data) {
        return read(data, root -> {
            var tops = new ArrayList<@Nullable JsonObject>();
            tops.add(child(root, "1"));
            // The directories for users and roles stay when they are empty.
            var auth = child(root, "2");
            names(auth).forEach(name -> tops.add(child(auth, name)));
            return tops.stream()
                    .filter(Objects::nonNull)
                    .flatMap(top ->
                            names(top).stream().map(name -> top.get("Path").getAsString() + "/" + name))
                    .findFirst();
        });
    }

    private static <T> T read(Bytes data, Function<JsonObject, T> reader) {
        try {
            var root = JsonParser.parseString(data.toStringUtf8()).getAsJsonObject();
            if (!root.has("Root")) {
                throw new IllegalArgumentException("no root in the membership of a snapshot");
            }
            return reader.apply(root.getAsJsonObject("Root"));
        } catch (JsonParseException
                | IllegalStateException
                | ClassCastException
                | NullPointerException
                | NumberFormatException e) {
            throw new IllegalArgumentException("malformed membership in a snapshot", e);
        }
    }

    private static LegacyStore membership(JsonObject root) {
        var cluster = child(root, "0");
        var members = new ArrayList<MemberInfo>();
        var listed = child(cluster, "members");
        for (var hex : names(listed)) {
            members.add(member(Long.parseUnsignedLong(hex, 16), child(listed, hex)));
        }
        var removed = new HashSet<Long>();
        names(child(cluster, "removed_members")).forEach(hex -> removed.add(Long.parseUnsignedLong(hex, 16)));
        return new LegacyStore(members, removed, value(child(cluster, "version")));
    }

    private static MemberInfo member(long id, @Nullable JsonObject node) {
        var raft = json(value(child(node, "raftAttributes")));
        var published = json(value(child(node, "attributes")));
        return new MemberInfo(id, published.name(), raft.peerUrls(), published.clientUrls(), raft.learner());
    }

    private static MemberInfo json(String value) {
        return MemberJson.decode(Bytes.utf8(value.isEmpty() ? "{}" : value)).member();
    }

    private static @Nullable JsonObject child(@Nullable JsonObject node, String name) {
        return node == null || !node.get("Children").isJsonObject()
                ? null
                : node.getAsJsonObject("Children").getAsJsonObject(name);
    }

    private static Set<String> names(@Nullable JsonObject node) {
        return node == null || !node.get("Children").isJsonObject()
                ? Set.of()
                : node.getAsJsonObject("Children").keySet();
    }

    private static String value(@Nullable JsonObject node) {
        return node == null ? "" : node.get("Value").getAsString();
    }
}
