// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cluster;

import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.DowngradeInfoSet;
import org.kvorum.command.Envelope;
import org.kvorum.command.LegacyRequest;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.RaftCodec;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.support.LoggedNames;
import org.kvorum.text.Json;

/**
 * Stores the membership in the buckets for members, removed members and the cluster, and a summary of it in the
 * metadata, from which etcd reads how to open the database. Readers use an immutable copy in memory, which is replaced
 * with every change. Changes are validated with etcd's rules.
 */
final class BackendMembership implements Membership {
    private static final Bytes CLUSTER_VERSION = Bytes.utf8("clusterVersion");
    private static final Bytes DOWNGRADE = Bytes.utf8("downgrade");
    private static final Bytes REMOVED = Bytes.utf8("removed");
    private static final Bytes CONF_STATE = Bytes.utf8("confState");
    private static final Bytes STORAGE_VERSION = Bytes.utf8("storageVersion");

    /** The context of a removal that leaves a pending replacement. etcd does not read the context of a removal. */
    static final Bytes PENDING_REPLACEMENT = Bytes.utf8("pendingReplacement");

    /** The context of a removal by {@code --force-new-cluster}, and the value of the removed id. */
    static final Bytes FORCED = Bytes.utf8("forced");

    private static final int ITEM_BYTES = 512;
    private static final int CHAR_BYTES = 8;

    private static final int ONE_STORE_SINCE_MINOR = 6;

    private static final String LEGACY_VERSION = "/0/version";
    private static final Pattern LEGACY_ATTRIBUTES = Pattern.compile("/0/members/([0-9a-fA-F]{1,16})/attributes");

    /** {@code null} if the membership is in memory only. */
    private final @Nullable Backend backend;

    private final int learnersMax;
    private volatile Snapshot snapshot;

    /** Stored as the values of their removed ids, which etcd does not read. */
    private volatile List<MemberInfo> pendingReplacements = List.of();

    private volatile Set<Long> forcedOut = Set.of();
    private final Map<Long, Replacement> replacements = new ConcurrentHashMap<>();

    /** Whether entries are applied to {@link #snapshot} only. */
    private boolean replaying;

    BackendMembership(Backend backend, int learnersMax) {
        this.backend = backend;
        this.learnersMax = learnersMax;
        this.snapshot = load(backend);
        loadMarks(backend);
    }

    BackendMembership(Bytes legacyStore, int learnersMax) {
        var told = legacyStore.isEmpty() ? new LegacyStore(List.of(), Set.of(), "") : LegacyStore.decode(legacyStore);
        this.backend = null;
        this.learnersMax = learnersMax;
        this.snapshot = new Snapshot(new TreeMap<>(Long::compareUnsigned), told.removed(), told.version(), "");
        told.members().forEach(this::store);
    }

    /**
     * The state that readers see.
     *
     * @param members by id, ascending as unsigned numbers
     * @param removed the ids of removed members, which are never used again
     */
    private record Snapshot(
            SortedMap<Long, MemberInfo> members,
            Set<Long> removed,
            String clusterVersion,
            String downgradeTarget,
            long heapBytes) {
        Snapshot {
            members = Collections.unmodifiableSortedMap(members);
            removed = Set.copyOf(removed);
            LoggedNames.register(members.values());
        }

        Snapshot(
                SortedMap<Long, MemberInfo> members, Set<Long> removed, String clusterVersion, String downgradeTarget) {
            this(members, removed, clusterVersion, downgradeTarget, measure(members.values(), removed));
        }

        /** Includes the copies in JSON: the records, and the store of etcd's older format in each Raft snapshot. */
        private static long measure(Collection<MemberInfo> members, Set<Long> removed) {
            long texts = 0;
            for (var member : members) {
                for (var field : List.of(List.of(member.name()), member.peerUrls(), member.clientUrls())) {
                    for (var text : field) {
                        texts += ITEM_BYTES + (long) CHAR_BYTES * text.length();
                    }
                }
            }
            return texts + (long) ITEM_BYTES * removed.size();
        }

        Snapshot with(MemberInfo member) {
            var changed = new TreeMap<>(members);
            changed.put(member.id(), member);
            return new Snapshot(changed, removed, clusterVersion, downgradeTarget);
        }

        Snapshot without(long id) {
            var changed = new TreeMap<>(members);
            changed.remove(id);
            var gone = new HashSet<>(removed);
            gone.add(id);
            return new Snapshot(changed, gone, clusterVersion, downgradeTarget);
        }
    }

    @Override
    public List<MemberInfo> members() {
        return List.copyOf(snapshot.members.values());
    }

    @Override
    public Optional<MemberInfo> member(long id) {
        return Optional.ofNullable(snapshot.members.get(id));
    }

    @Override
    public boolean isRemoved(long id) {
        return snapshot.removed.contains(id);
    }

    @Override
    public long heapBytes() {
        return snapshot.heapBytes;
    }

    @Override
    public String clusterVersion() {
        return snapshot.clusterVersion;
    }

    @Override
    public String downgradeTarget() {
        return snapshot.downgradeTarget;
    }

    @Override
    public void restore() {
        if (backend != null) {
            snapshot = load(backend);
            loadMarks(backend);
        }
    }

    @Override
    public Map<Long, Replacement> replacements() {
        return Map.copyOf(replacements);
    }

    @Override
    public Set<Long> forcedOut() {
        return forcedOut;
    }

    @Override
    public List<MemberInfo> pendingReplacements() {
        return pendingReplacements;
    }

    @Override
    public Bytes legacyStore() {
        var now = snapshot;
        return new LegacyStore(now.members.values(), now.removed, now.clusterVersion).encode();
    }

    @Override
    public void restoreLegacy(Bytes legacyStore) {
        if (legacyStore.isEmpty() || !isBeforeOneStore(snapshot.clusterVersion)) {
            return;
        }
        var told = LegacyStore.decode(legacyStore);
        if (!told.members().isEmpty()) {
            correct(told.members(), told.removed());
        }
    }

    @Override
    public void recoverLegacy(Bytes legacyStore, List<Entry> applied) {
        var stored = snapshot;
        var told = legacyStore.isEmpty() ? new LegacyStore(List.of(), Set.of(), "") : LegacyStore.decode(legacyStore);
        if (!legacyStore.isEmpty() && told.members().isEmpty()) {
            // A cluster always has members, so the writer of this snapshot keeps them only in the database.
            return;
        }
        snapshot = new Snapshot(new TreeMap<>(Long::compareUnsigned), told.removed(), told.version(), "");
        Snapshot replayed;
        replaying = true;
        try {
            told.members().forEach(this::store);
            applied.forEach(entry -> replay(entry, stored));
            replayed = snapshot;
        } finally {
            replaying = false;
            snapshot = stored;
        }
        correct(replayed.members.values(), replayed.removed);
        if (stored.clusterVersion.isEmpty() && !replayed.clusterVersion.isEmpty()) {
            apply(new ClusterVersionSet(replayed.clusterVersion));
        }
    }

    private void replay(Entry entry, Snapshot stored) {
        if (entry.type() == EntryType.CONF_CHANGE) {
            var change = RaftCodec.decodeConfChange(entry.data());
            boolean known = stored.members.containsKey(change.nodeId()) || stored.removed.contains(change.nodeId());
            // The limit of learners may have been higher then.
            if (validate(change)
                    .filter(refusal -> !known || refusal != ErrorCode.TOO_MANY_LEARNERS)
                    .isEmpty()) {
                apply(change);
            }
            return;
        }
        var command = Envelope.decode(entry.data()).command();
        switch (command) {
            case LegacyRequest request -> apply(request);
            case ClusterMemberAttrSet attributes -> apply(attributes);
            case ClusterVersionSet version -> apply(version);
            default -> {}
        }
    }

    /** Replaces the members and the removed ids; writes only what differs. */
    private void correct(Collection<MemberInfo> members, Set<Long> removed) {
        var before = snapshot;
        var next = new TreeMap<Long, MemberInfo>(Long::compareUnsigned);
        members.forEach(member -> next.put(member.id(), member));
        if (next.equals(before.members) && removed.equals(before.removed)) {
            return;
        }
        before.members.keySet().stream()
                .filter(id -> !next.containsKey(id))
                .forEach(id -> delete(Bucket.MEMBERS, key(id)));
        before.removed.stream()
                .filter(id -> !removed.contains(id))
                .sorted()
                .forEach(id -> delete(Bucket.MEMBERS_REMOVED, key(id)));
        removed.stream()
                .filter(id -> !before.removed.contains(id))
                .sorted()
                .forEach(id -> put(Bucket.MEMBERS_REMOVED, key(id), REMOVED));
        next.values().forEach(member -> put(Bucket.MEMBERS, key(member.id()), encode(member)));
        snapshot = new Snapshot(next, removed, before.clusterVersion, before.downgradeTarget);
        summarize();
    }

    @Override
    public Optional<String> legacyKey(Bytes legacyStore) {
        return legacyStore.isEmpty() ? Optional.empty() : LegacyStore.firstKey(legacyStore);
    }

    private void put(Bucket bucket, Bytes key, Bytes value) {
        if (!replaying && backend != null) {
            backend.put(bucket, key, value);
        }
    }

    private void delete(Bucket bucket, Bytes key) {
        if (!replaying && backend != null) {
            backend.delete(bucket, key);
        }
    }

    /**
     * Returns whether the cluster may have members before 3.6, which store the membership in two formats and trust the
     * older one.
     */
    private static boolean isBeforeOneStore(String clusterVersion) {
        var numbers = clusterVersion.split("\\.", -1);
        return numbers.length < 2 || (numbers[0].equals("3") && Integer.parseInt(numbers[1]) < ONE_STORE_SINCE_MINOR);
    }

    private void remove(long id, Bytes context) {
        delete(Bucket.MEMBERS, key(id));
        if (context.equals(PENDING_REPLACEMENT) && !replaying) {
            put(Bucket.MEMBERS_REMOVED, key(id), encode(known(id)));
            pendingReplacements = Stream.concat(pendingReplacements.stream(), Stream.of(known(id)))
                    .toList();
        } else if (!replaying) {
            put(Bucket.MEMBERS_REMOVED, key(id), context.equals(FORCED) ? FORCED : REMOVED);
            replacements.remove(id);
            if (context.equals(FORCED)) {
                forcedOut = Stream.concat(forcedOut.stream(), Stream.of(id)).collect(Collectors.toUnmodifiableSet());
            }
        }
        snapshot = snapshot.without(id);
        summarize();
    }

    @Override
    public Optional<ErrorCode> validate(ConfChange change) {
        var members = snapshot.members;
        long id = change.nodeId();
        if (snapshot.removed.contains(id)) {
            return Optional.of(ErrorCode.MEMBER_NOT_FOUND);
        }
        return switch (change.type()) {
            case ADD_NODE, ADD_LEARNER_NODE -> {
                var json = MemberJson.decode(change.context());
                yield json.promote() ? validatePromotion(members.get(id)) : validateAddition(change, json.member());
            }
            case REMOVE_NODE -> members.containsKey(id) ? Optional.empty() : Optional.of(ErrorCode.MEMBER_NOT_FOUND);
            case UPDATE_NODE -> {
                if (!members.containsKey(id)) {
                    yield Optional.of(ErrorCode.MEMBER_NOT_FOUND);
                }
                yield validateUrls(
                        id, MemberJson.decode(change.context()).member().peerUrls());
            }
        };
    }

    private static Optional<ErrorCode> validatePromotion(@Nullable MemberInfo member) {
        if (member == null) {
            return Optional.of(ErrorCode.MEMBER_NOT_FOUND);
        }
        return member.learner() ? Optional.empty() : Optional.of(ErrorCode.MEMBER_NOT_LEARNER);
    }

    private Optional<ErrorCode> validateAddition(ConfChange change, MemberInfo added) {
        if (snapshot.members.containsKey(change.nodeId())) {
            return Optional.of(ErrorCode.MEMBER_EXISTS);
        }
        var urls = validateUrls(change.nodeId(), added.peerUrls());
        if (urls.isPresent() || change.type() == ConfChangeType.ADD_NODE) {
            return urls;
        }
        long learners =
                snapshot.members.values().stream().filter(MemberInfo::learner).count();
        return learners < learnersMax ? Optional.empty() : Optional.of(ErrorCode.TOO_MANY_LEARNERS);
    }

    private Optional<ErrorCode> validateUrls(long id, List<String> peerUrls) {
        boolean taken = snapshot.members.values().stream()
                .anyMatch(member ->
                        member.id() != id && !Collections.disjoint(member.peerUrls(), new TreeSet<>(peerUrls)));
        return taken ? Optional.of(ErrorCode.PEER_URL_EXISTS) : Optional.empty();
    }

    @Override
    public void apply(ConfChange change) {
        long id = change.nodeId();
        switch (change.type()) {
            case ADD_NODE, ADD_LEARNER_NODE -> {
                var json = MemberJson.decode(change.context());
                if (json.promote()) {
                    store(promoted(known(id)));
                } else {
                    var added = json.member();
                    if (added.id() != id) {
                        throw new AssertionError("change of member " + MemberIds.hex(id) + " describes member "
                                + MemberIds.hex(added.id()));
                    }
                    var mark = json.replacement();
                    if (mark != null && !replaying) {
                        replacements.put(id, mark);
                    }
                    store(new MemberInfo(
                            id,
                            added.name(),
                            added.peerUrls(),
                            added.clientUrls(),
                            change.type() == ConfChangeType.ADD_LEARNER_NODE));
                }
            }
            case REMOVE_NODE -> remove(id, change.context());
            case UPDATE_NODE -> {
                var old = known(id);
                var urls = MemberJson.decode(change.context()).member().peerUrls();
                store(new MemberInfo(id, old.name(), urls, old.clientUrls(), old.learner()));
            }
        }
    }

    @Override
    public void apply(ClusterMemberAttrSet attributes) {
        member(attributes.memberId())
                .ifPresent(old -> store(new MemberInfo(
                        old.id(), attributes.name(), old.peerUrls(), attributes.clientUrls(), old.learner())));
    }

    @Override
    public void apply(ClusterVersionSet version) {
        put(Bucket.CLUSTER, CLUSTER_VERSION, Bytes.utf8(version.version()));
        snapshot = new Snapshot(snapshot.members, snapshot.removed, version.version(), snapshot.downgradeTarget);
        summarize();
    }

    @Override
    public void apply(DowngradeInfoSet downgrade) {
        var json = new Json();
        var target = downgrade.enabled() ? downgrade.version() : "";
        json.put("target-version", target);
        json.put("enabled", downgrade.enabled());
        put(Bucket.CLUSTER, DOWNGRADE, Bytes.utf8(json.toString()));
        snapshot = new Snapshot(snapshot.members, snapshot.removed, snapshot.clusterVersion, target);
    }

    @Override
    public void apply(LegacyRequest request) {
        if (!request.method().equals("PUT")) {
            return;
        }
        if (request.path().equals(LEGACY_VERSION)) {
            apply(new ClusterVersionSet(request.value()));
            return;
        }
        var path = LEGACY_ATTRIBUTES.matcher(request.path());
        if (path.matches()) {
            var published = MemberJson.decode(Bytes.utf8(request.value())).member();
            apply(new ClusterMemberAttrSet(
                    Long.parseUnsignedLong(path.group(1), 16), published.name(), published.clientUrls()));
        }
    }

    private static MemberInfo promoted(MemberInfo member) {
        return new MemberInfo(member.id(), member.name(), member.peerUrls(), member.clientUrls(), false);
    }

    private MemberInfo known(long id) {
        return member(id).orElseThrow(() -> new AssertionError("no member " + MemberIds.hex(id)));
    }

    private Bytes encode(MemberInfo member) {
        return new MemberJson(member, false, replacements.get(member.id())).encode();
    }

    private void store(MemberInfo member) {
        put(Bucket.MEMBERS, key(member.id()), encode(member));
        snapshot = snapshot.with(member);
        for (var pendingReplacement : pendingReplacements) {
            if (!replaying && !Collections.disjoint(pendingReplacement.peerUrls(), member.peerUrls())) {
                put(Bucket.MEMBERS_REMOVED, key(pendingReplacement.id()), REMOVED);
                replacements.remove(pendingReplacement.id());
                pendingReplacements = pendingReplacements.stream()
                        .filter(other -> !other.equals(pendingReplacement))
                        .toList();
            }
        }
        summarize();
    }

    private void summarize() {
        var json = new Json();
        json.putNonEmpty("voters", unsigned(confState().voters()));
        json.putNonEmpty("learners", unsigned(confState().learners()));
        json.put("auto_leave", false);
        put(Bucket.META, CONF_STATE, Bytes.utf8(json.toString()));
        if (isBeforeOneStore(snapshot.clusterVersion)) {
            delete(Bucket.META, STORAGE_VERSION);
        } else {
            put(Bucket.META, STORAGE_VERSION, Bytes.utf8(snapshot.clusterVersion));
        }
    }

    private static List<Json.Raw> unsigned(Collection<Long> ids) {
        return ids.stream().map(Json::unsigned).toList();
    }

    private static Bytes key(long id) {
        return Bytes.utf8(MemberIds.hex(id));
    }

    private static Snapshot load(Backend backend) {
        var members = new TreeMap<Long, MemberInfo>(Long::compareUnsigned);
        var removed = new HashSet<Long>();
        try (var view = backend.view()) {
            var voters = voters(view.get(Bucket.META, CONF_STATE));
            try (var cursor = view.cursor(Bucket.MEMBERS, Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) {
                    var member = MemberJson.decode(cursor.value()).member();
                    // etcd 3.5.1 to 3.5.19 does not change the record when it promotes a learner, only the summary.
                    members.put(member.id(), voters.contains(member.id()) ? promoted(member) : member);
                }
            }
            try (var cursor = view.cursor(Bucket.MEMBERS_REMOVED, Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) {
                    removed.add(Long.parseUnsignedLong(cursor.key().toStringUtf8(), 16));
                }
            }
            var version = view.get(Bucket.CLUSTER, CLUSTER_VERSION);
            return new Snapshot(
                    members,
                    removed,
                    version == null ? "" : version.toStringUtf8(),
                    target(view.get(Bucket.CLUSTER, DOWNGRADE)));
        }
    }

    /** Reads what Kvorum stores with the members and the removed ids beyond etcd's fields. */
    private void loadMarks(Backend source) {
        var pending = new ArrayList<MemberInfo>();
        var forced = new HashSet<Long>();
        var marks = new HashMap<Long, Replacement>();
        for (var bucket : List.of(Bucket.MEMBERS, Bucket.MEMBERS_REMOVED)) {
            try (var view = source.view();
                    var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) {
                    if (cursor.value().equals(FORCED)) {
                        forced.add(Long.parseUnsignedLong(cursor.key().toStringUtf8(), 16));
                    } else if (cursor.value().toStringUtf8().startsWith("{")) {
                        var json = MemberJson.decode(cursor.value());
                        Optional.ofNullable(json.replacement())
                                .ifPresent(mark -> marks.put(json.member().id(), mark));
                        if (bucket.equals(Bucket.MEMBERS_REMOVED)) {
                            pending.add(json.member());
                        }
                    }
                }
            }
        }
        pendingReplacements = List.copyOf(pending);
        forcedOut = Set.copyOf(forced);
        replacements.putAll(marks);
        replacements.keySet().retainAll(marks.keySet());
    }

    /** Returns the voters in the summary; none if there is no summary. */
    private static Set<Long> voters(@Nullable Bytes confState) {
        var ids = new HashSet<Long>();
        if (confState != null) {
            var json = JsonParser.parseString(confState.toStringUtf8()).getAsJsonObject();
            if (json.has("voters")) {
                json.getAsJsonArray("voters")
                        .forEach(id -> ids.add(id.getAsBigInteger().longValue()));
            }
        }
        return ids;
    }

    private static String target(@Nullable Bytes downgrade) {
        if (downgrade == null) {
            return "";
        }
        var json = JsonParser.parseString(downgrade.toStringUtf8()).getAsJsonObject();
        return json.has("enabled") && json.get("enabled").getAsBoolean()
                ? json.get("target-version").getAsString()
                : "";
    }
}
