// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.settings;

import java.nio.file.Path;
import java.time.Duration;
import org.kvorum.api.auth.AuthOptions;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvOptions;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.transport.TransportOptions;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.raft.RaftConfig;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.support.DataFormat;

/**
 * The current settings of a member, and the values that are derived from them. Some may change while the member runs,
 * so read them at each use. Thread-safe.
 */
public final class ServerSettings {
    /**
     * The largest possible request. Every storage engine must support values of this size; other members accept
     * messages twice as large.
     */
    private static final int ELECTION_TICKS_MIN = 2;

    private static final long REQUEST_BYTES_MAX = 256L << 20;

    /**
     * The heap must have space for this many copies of a request, because the log, the buffers and the engines hold
     * copies at the same time.
     */
    private static final int REQUEST_COPIES = 12;

    private static final long WAL_SEGMENT_BYTES = 64_000_000;
    private static final long MIB = 1L << 20;

    /** Enough for 128 reads whose pairs are all in memory. */
    private static final long TXN_RESPONSE_BYTES_MIN = 9 * MIB;

    private static final int BCRYPT_COST_MIN = 4;
    private static final int BCRYPT_COST_MAX = 31;

    /** The lowest supported version of other members. */
    private static final String MIN_CLUSTER_VERSION = "3.0.0";

    /** How long a starting member waits for its cluster. After that, it serves clients anyway. */
    public static final Duration CLUSTER_READY_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration PEER_DIAL_TIMEOUT_BASE = Duration.ofSeconds(1);

    private volatile MemberSettings config;

    public ServerSettings(MemberSettings config) {
        this.config = config;
    }

    /** Replaces the settings. */
    public void renew(MemberSettings next) {
        config = next;
    }

    public MemberSettings config() {
        return config;
    }

    /** Returns the current value of a setting. */
    public <T> T get(Setting<T> setting) {
        return config.get(setting);
    }

    public String name() {
        return get(Setting.NAME);
    }

    public Path dataDirectory() {
        return config.dataDirectory();
    }

    public Path memberDirectory() {
        return dataDirectory().resolve("member");
    }

    public Path ownDirectory() {
        return config.ownDirectory();
    }

    /** Returns the format version of the data directory. */
    public DataFormat format() {
        return new DataFormat(ownDirectory());
    }

    /** Returns whether keys of the v2 store may be dropped. */
    public boolean dropsV2Keys() {
        return get(Setting.V2_DEPRECATION).equals("write-only-skip-check");
    }

    public Path snapDirectory() {
        return memberDirectory().resolve("snap");
    }

    public WalOptions wal() {
        var path = get(Setting.WAL_DIR);
        return new WalOptions(
                path.isEmpty() ? memberDirectory().resolve("wal") : Path.of(path),
                snapDirectory(),
                WAL_SEGMENT_BYTES,
                count(Setting.MAX_WALS),
                count(Setting.MAX_SNAPSHOTS),
                fsync());
    }

    /**
     * Returns a number as an {@code int}. Some users set the largest {@code long} to have no limit, so larger values
     * are reduced.
     */
    private int count(Setting<Long> setting) {
        return (int) Math.min(get(setting), Integer.MAX_VALUE);
    }

    public boolean fsync() {
        return !get(Setting.UNSAFE_NO_FSYNC);
    }

    public BackendOptions backend() {
        var interval = get(Setting.BACKEND_BATCH_INTERVAL);
        int limit = count(Setting.BACKEND_BATCH_LIMIT);
        return new BackendOptions(
                interval.isZero() ? BackendOptions.DEFAULT.batchInterval() : interval,
                limit <= 0 ? BackendOptions.DEFAULT.batchLimit() : limit);
    }

    public KvOptions store(MemoryBudget memory, Hints hints) {
        int limit = count(Setting.COMPACTION_BATCH_LIMIT);
        return new KvOptions(
                limit <= 0 ? KvOptions.DEFAULT.compactionBatchLimit() : limit,
                get(Setting.COMPACTION_SLEEP_INTERVAL),
                HeapUse.indexBytesMax(memory),
                memory.part(Share.RECORD_CACHE),
                memory.part(Share.WATCH_HISTORY),
                Math.max(TXN_RESPONSE_BYTES_MIN, memory.bytes(Share.LARGE_RESPONSES)),
                hints);
    }

    /** Returns the settings of logins. An invalid cost for hashing passwords is replaced by the default, as in etcd. */
    public AuthOptions auth() {
        long cost = get(Setting.BCRYPT_COST);
        if (cost < BCRYPT_COST_MIN || cost > BCRYPT_COST_MAX) {
            cost = Setting.BCRYPT_COST.byDefault();
        }
        return new AuthOptions(get(Setting.AUTH_TOKEN), Duration.ofSeconds(get(Setting.AUTH_TOKEN_TTL)), (int) cost);
    }

    public Duration heartbeat() {
        return Duration.ofMillis(get(Setting.HEARTBEAT_INTERVAL));
    }

    public Duration electionTimeout() {
        return Duration.ofMillis(get(Setting.ELECTION_TIMEOUT));
    }

    /**
     * Returns how long a sole voter with a new log waits before it campaigns. If its cluster runs elsewhere, the leader
     * reaches it meanwhile, unless it has no peer port. etcd waits for a random time with about this mean.
     */
    public Duration newSoleVoterDelay() {
        return get(Setting.LISTEN_PEER_URLS).isEmpty()
                ? Duration.ZERO
                : Duration.ofMillis(get(Setting.ELECTION_TIMEOUT) / 2 + get(Setting.HEARTBEAT_INTERVAL));
    }

    /**
     * Returns how long a thread or a disk may not respond before the member counts as stalled: five election timeouts,
     * and at least five seconds.
     */
    public Duration stallTimeout() {
        return Duration.ofMillis(5 * Math.max(electionTimeout().toMillis(), 1000));
    }

    public int electionTicks() {
        return (int) (get(Setting.ELECTION_TIMEOUT) / get(Setting.HEARTBEAT_INTERVAL));
    }

    /** Returns the timeout of a request: five seconds plus two election timeouts. */
    public Duration requestTimeout() {
        return Duration.ofMillis(5_000 + 2 * get(Setting.ELECTION_TIMEOUT));
    }

    /** Returns the shortest TTL of a lease: one and a half election timeouts, in whole seconds. */
    public long minLeaseTtlSeconds() {
        long millis = 3L * electionTicks() / 2 * heartbeat().toMillis();
        return (millis + 999) / 1000;
    }

    public Duration progressNotifyInterval() {
        var interval = get(Setting.WATCH_PROGRESS_NOTIFY_INTERVAL);
        return interval.isZero() ? Duration.ofMinutes(10) : interval;
    }

    /**
     * Returns the size of the largest request. This is less than the flag if this member could not apply such a request
     * again at each start.
     */
    public int requestBytesMax(MemoryBudget memory) {
        return requestBytesMax(get(Setting.MAX_REQUEST_BYTES), memory.baseBytes());
    }

    public static int requestBytesMax(long configured, long heapBytes) {
        // Every member accepts requests of the default size, even with a small heap.
        long bearable = Math.max(Setting.MAX_REQUEST_BYTES.byDefault(), heapBytes / REQUEST_COPIES);
        return (int) Math.min(configured, Math.min(REQUEST_BYTES_MAX, bearable));
    }

    public long bootstrapDefragThresholdBytes() {
        return get(Setting.BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES) * MIB;
    }

    /** Returns the maximum size of the database; negative for no limit. */
    public long quotaBytes() {
        return config.quotaBytes();
    }

    public TransportOptions transport(long memberId, long clusterId) {
        return new TransportOptions(
                memberId,
                clusterId,
                KvorumMember.ETCD_VERSION,
                MIN_CLUSTER_VERSION,
                get(Setting.INITIAL_ADVERTISE_PEER_URLS),
                snapDirectory(),
                get(Setting.RAFT_READ_TIMEOUT),
                get(Setting.RAFT_WRITE_TIMEOUT),
                PEER_DIAL_TIMEOUT_BASE.plus(electionTimeout()));
    }

    /**
     * Returns the highest cluster version that this member sets when it is the leader.
     *
     * @throws StartException if the configured version is invalid
     */
    public ReleaseVersion maxClusterVersion() {
        var text = get(Setting.MAX_CLUSTER_VERSION);
        if (text.isEmpty()) {
            return ReleaseVersion.own();
        }
        return ReleaseVersion.parseShort(text)
                .filter(version -> ReleaseVersion.SUPPORTED_LOWEST.compareTo(version) <= 0
                        && version.compareTo(ReleaseVersion.own()) <= 0)
                .orElseThrow(() -> new StartException("--max-cluster-version: \"" + text
                        + "\" is not a version between " + ReleaseVersion.SUPPORTED_LOWEST.brief() + " and "
                        + ReleaseVersion.own().brief()));
    }

    /**
     * Returns the log entries that the member must skip.
     *
     * @throws StartException if the configured indexes are invalid
     */
    public SkippedEntries skippedEntries() {
        return SkippedEntries.parse(get(Setting.UNSAFE_SKIP_ENTRIES));
    }

    public boolean enabled(FeatureGate gate) {
        return config.enabled(gate);
    }

    /** Returns the configuration of Raft for this member. */
    public RaftConfig raft(long memberId, Environment environment) {
        var raft = RaftConfig.of(memberId, environment.random())
                .withTicks(Math.max(ELECTION_TICKS_MIN, electionTicks()))
                .withElections(get(Setting.PRE_VOTE), true);
        var flow = raft.flow();
        // A follower keeps appends in memory until they are on its disk. Its heap is assumed to be like this one.
        long inflightBytes =
                Math.max(flow.maxMessageBytes(), environment.memory().part(MemoryBudget.Share.REPLICATION));
        // The proposals of this member, and twice as many forwarded ones. Those that have timed out count here too.
        long uncommittedBytes = 3 * environment.memory().bytes(Share.PROPOSALS);
        return raft.withFlow(flow.maxMessageBytes(), flow.maxInflightMessages(), inflightBytes)
                .withBacklog(
                        uncommittedBytes, Math.min(inflightBytes, raft.backlog().maxApplyBytes()));
    }
}
