// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cluster;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;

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
        var cluster = new JsonObject();
        cluster.add("members", membersNode());
        if (!removed.isEmpty()) {
            var gone = new JsonObject();
            for (long id : removed) {
                var hex = MemberIds.hex(id);
                gone.add(hex, leaf("/0/removed_members/" + hex, ""));
            }
            cluster.add("removed_members", directory("/0/removed_members", gone));
        }
        if (!version.isEmpty()) {
            cluster.add("version", leaf("/0/version", version));
        }
        var top = new JsonObject();
        top.add("0", directory("/0", cluster));
        top.add("1", directory("/1", new JsonObject()));
        var store = new JsonObject();
        store.add("Root", directory("/", top));
        store.add("WatcherHub", emptyHub());
        store.addProperty("CurrentIndex", 0);
        store.add("Stats", new JsonObject());
        store.addProperty("CurrentVersion", STORE_VERSION);
        return Bytes.utf8(store.toString());
    }

    private JsonObject membersNode() {
        var nodes = new JsonObject();
        for (var member : members) {
            var path = "/0/members/" + MemberIds.hex(member.id());
            var parts = new JsonObject();
            parts.add("raftAttributes", leaf(path + "/raftAttributes", raftAttributes(member)));
            if (!member.name().isEmpty() || !member.clientUrls().isEmpty()) {
                parts.add("attributes", leaf(path + "/attributes", attributes(member)));
            }
            nodes.add(MemberIds.hex(member.id()), directory(path, parts));
        }
        return directory("/0/members", nodes);
    }

    private static String raftAttributes(MemberInfo member) {
        var json = new JsonObject();
        json.add("peerURLs", MemberJson.array(member.peerUrls()));
        if (member.learner()) {
            json.addProperty("isLearner", true);
        }
        return json.toString();
    }

    private static String attributes(MemberInfo member) {
        var json = new JsonObject();
        json.addProperty("name", member.name());
        json.add("clientURLs", MemberJson.array(member.clientUrls()));
        return json.toString();
    }

    private static JsonObject directory(String path, JsonObject children) {
        return node(path, "", children);
    }

    private static JsonObject leaf(String path, String value) {
        return node(path, value, JsonNull.INSTANCE);
    }

    private static JsonObject node(String path, String value, JsonElement children) {
        var node = new JsonObject();
        node.addProperty("Path", path);
        node.addProperty("CreatedIndex", 0);
        node.addProperty("ModifiedIndex", 0);
        node.addProperty("ExpireTime", NEVER);
        node.addProperty("Value", value);
        node.add("Children", children);
        return node;
    }

    /** The array must have {@code HISTORY_CAPACITY} elements, because etcd reads up to the capacity without a check. */
    private static JsonElement emptyHub() {
        var events = Collections.nCopies(HISTORY_CAPACITY, "null");
        return JsonParser.parseString(String.format(Locale.ROOT, """
                {"EventHistory": {
                  "Queue": {"Events": %s, "Size": 0, "Front": 0, "Back": 0, "Capacity": %s},
                  "StartIndex": 0, "LastIndex": 0}}""", events, HISTORY_CAPACITY));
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
