// SPDX-License-Identifier: Apache-2.0
package org.kvorum.settings;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.kvorum.settings.Setting.Group.AUTH;
import static org.kvorum.settings.Setting.Group.CLUSTERING;
import static org.kvorum.settings.Setting.Group.FEATURES;
import static org.kvorum.settings.Setting.Group.GENERAL;
import static org.kvorum.settings.Setting.Group.KVORUM;
import static org.kvorum.settings.Setting.Group.LOGGING;
import static org.kvorum.settings.Setting.Group.MEMBER;
import static org.kvorum.settings.Setting.Group.MONITORING;
import static org.kvorum.settings.Setting.Group.REMOVED;
import static org.kvorum.settings.Setting.Group.SECURITY;
import static org.kvorum.settings.Setting.Group.TRACING;
import static org.kvorum.settings.Setting.Group.UNSAFE;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The table of all flags of a member: those of etcd, with the same names and defaults, and those that only Kvorum has.
 * The help text, the reference page, the description for Configuration Admin and the values of {@link MemberSettings}
 * all come from these declarations. Immutable and thread-safe.
 *
 * @param <T> the type of the value
 */
public final class Setting<T> {
    /** Each declaration adds itself, while this class is initialized. */
    private static final Map<String, Setting<?>> BY_FLAG = new LinkedHashMap<>();

    private static final String CLIENT_TLS = "client-transport-security/";
    private static final String PEER_TLS = "peer-transport-security/";
    private static final String DISCOVERY = "discovery-config/client/";

    public static final Setting<String> NAME = text(MEMBER, "name", "default", "The member's name.");
    public static final Setting<String> DATA_DIR =
            text(MEMBER, "data-dir", "", "Where the member keeps its data; '${name}.etcd' if empty.");
    public static final Setting<String> WAL_DIR =
            text(MEMBER, "wal-dir", "", "Where the write-ahead log goes, if not into the data directory.");
    public static final Setting<Long> SNAPSHOT_COUNT = count(
                    MEMBER, "snapshot-count", 10_000, "Applied entries from one snapshot to the next.")
            .live();
    public static final Setting<Long> SNAPSHOT_CATCHUP_ENTRIES = count(
                    MEMBER, "snapshot-catchup-entries", 5_000, "Entries kept behind a snapshot, for slow followers.")
            .live();
    public static final Setting<Long> HEARTBEAT_INTERVAL =
            count(MEMBER, "heartbeat-interval", 100, "Milliseconds from one heartbeat to the next.");
    public static final Setting<Long> ELECTION_TIMEOUT =
            count(MEMBER, "election-timeout", 1_000, "Milliseconds without a leader until an election.");
    public static final Setting<Boolean> INITIAL_ELECTION_TICK_ADVANCE =
            bool(MEMBER, "initial-election-tick-advance", true, "Make the first election of a start come sooner.");
    public static final Setting<List<String>> LISTEN_PEER_URLS =
            urls(MEMBER, "listen-peer-urls", "http://localhost:2380", "URLs to listen on for other members.");
    public static final Setting<List<String>> LISTEN_CLIENT_URLS = urls(
            MEMBER,
            "listen-client-urls",
            "http://localhost:2379",
            "URLs to listen on for clients: gRPC, and HTTP unless --listen-client-http-urls is given.");
    public static final Setting<List<String>> LISTEN_CLIENT_HTTP_URLS =
            urls(MEMBER, "listen-client-http-urls", "", "URLs to listen on for clients that speak HTTP only.");
    public static final Setting<Long> MAX_SNAPSHOTS =
            count(MEMBER, "max-snapshots", 5, "Snapshot files to keep, 0 for all (deprecated).");
    public static final Setting<Long> MAX_WALS =
            count(MEMBER, "max-wals", 5, "Files of the write-ahead log to keep, 0 for all.");
    public static final Setting<Long> QUOTA_BACKEND_BYTES = number(
                    MEMBER,
                    "quota-backend-bytes",
                    0,
                    "Maximum size of the store in bytes; above it, writes are refused; 0 for 2 GiB, negative for no limit.")
            .live();
    public static final Setting<String> BACKEND_BBOLT_FREELIST_TYPE =
            text(MEMBER, "backend-bbolt-freelist-type", "map", "Meant for etcd's own engine: accepted without effect.");
    public static final Setting<Duration> BACKEND_BATCH_INTERVAL = duration(
            MEMBER,
            "backend-batch-interval",
            Duration.ZERO,
            "Longest time between two commits of the store; 0 for 100ms.");
    public static final Setting<Long> BACKEND_BATCH_LIMIT =
            number(MEMBER, "backend-batch-limit", 0, "Most operations in a commit of the store; 0 for 10000.");
    public static final Setting<Long> MAX_TXN_OPS =
            count(MEMBER, "max-txn-ops", 128, "Most operations in a transaction.");
    public static final Setting<Long> MAX_REQUEST_BYTES =
            count(MEMBER, "max-request-bytes", 1_572_864, "Most bytes in a request.");
    public static final Setting<Long> MAX_CONCURRENT_STREAMS = new Setting<>(
            Type.UINT32,
            MEMBER,
            "max-concurrent-streams",
            0xFFFF_FFFFL,
            "Maximum number of concurrent streams on a client connection.");
    public static final Setting<Boolean> ENABLE_GRPC_GATEWAY =
            bool(MEMBER, "enable-grpc-gateway", true, "Serve JSON over HTTP.");
    public static final Setting<Duration> GRPC_KEEPALIVE_MIN_TIME =
            duration(MEMBER, "grpc-keepalive-min-time", ofSeconds(5), "Least time between two pings of a client.");
    public static final Setting<Duration> GRPC_KEEPALIVE_INTERVAL =
            duration(MEMBER, "grpc-keepalive-interval", ofHours(2), "Time between two pings to a client, 0 for none.");
    public static final Setting<Duration> GRPC_KEEPALIVE_TIMEOUT =
            duration(MEMBER, "grpc-keepalive-timeout", ofSeconds(20), "How long to wait for the answer to a ping.");
    public static final Setting<Boolean> SOCKET_REUSE_PORT = bool(
                    MEMBER,
                    "socket-reuse-port",
                    false,
                    "Let several processes listen at the same ports (SO_REUSEPORT).")
            .yaml("socket-options/reuse-port");
    public static final Setting<Boolean> SOCKET_REUSE_ADDRESS = bool(
                    MEMBER, "socket-reuse-address", false, "Accepted without effect: SO_REUSEADDR is always set.")
            .yaml("socket-options/reuse-address");
    public static final Setting<Duration> RAFT_READ_TIMEOUT = duration(
                    MEMBER, "raft-read-timeout", ofSeconds(5), "Read timeout of connections between members.")
            .notInYaml();
    public static final Setting<Duration> RAFT_WRITE_TIMEOUT = duration(
                    MEMBER, "raft-write-timeout", ofSeconds(5), "Write timeout of connections between members.")
            .notInYaml();

    public static final Setting<List<String>> INITIAL_ADVERTISE_PEER_URLS = urls(
            CLUSTERING,
            "initial-advertise-peer-urls",
            "http://localhost:2380",
            "This member's peer URLs, as the other members reach them.");
    public static final Setting<String> INITIAL_CLUSTER = text(
            CLUSTERING,
            "initial-cluster",
            "default=http://localhost:2380",
            "Names and peer URLs of the first members.");
    public static final Setting<String> INITIAL_CLUSTER_STATE = text(
                    CLUSTERING,
                    "initial-cluster-state",
                    "new",
                    "Whether the cluster is 'new' or 'existing'; matters once.")
            .oneOf("new", "existing");
    public static final Setting<String> INITIAL_CLUSTER_TOKEN =
            text(CLUSTERING, "initial-cluster-token", "etcd-cluster", "Keeps clusters apart that have the same URLs.");
    public static final Setting<List<String>> ADVERTISE_CLIENT_URLS = urls(
            CLUSTERING,
            "advertise-client-urls",
            "http://localhost:2379",
            "This member's client URLs, as clients reach them.");
    public static final Setting<List<String>> DISCOVERY_ENDPOINTS = list(
                    CLUSTERING, "discovery-endpoints", "", "Endpoints of the discovery service.")
            .yaml(DISCOVERY + "endpoints");
    public static final Setting<String> DISCOVERY_TOKEN = text(
                    CLUSTERING, "discovery-token", "", "Token of the cluster in the discovery service.")
            .yaml("discovery-config/token");
    public static final Setting<Duration> DISCOVERY_DIAL_TIMEOUT = duration(
                    CLUSTERING, "discovery-dial-timeout", ofSeconds(2), "Dial timeout for discovery.")
            .yaml(DISCOVERY + "dial-timeout");
    public static final Setting<Duration> DISCOVERY_REQUEST_TIMEOUT = duration(
                    CLUSTERING, "discovery-request-timeout", ofSeconds(5), "Request timeout for discovery.")
            .yaml(DISCOVERY + "request-timeout");
    public static final Setting<Duration> DISCOVERY_KEEPALIVE_TIME = duration(
                    CLUSTERING, "discovery-keepalive-time", ofSeconds(2), "Time between two pings for discovery.")
            .yaml(DISCOVERY + "keepalive-time");
    public static final Setting<Duration> DISCOVERY_KEEPALIVE_TIMEOUT = duration(
                    CLUSTERING,
                    "discovery-keepalive-timeout",
                    ofSeconds(6),
                    "How long discovery waits for the answer to a ping.")
            .yaml(DISCOVERY + "keepalive-timeout");
    public static final Setting<Boolean> DISCOVERY_INSECURE_TRANSPORT = bool(
                    CLUSTERING, "discovery-insecure-transport", true, "Let discovery do without TLS.")
            .yaml(DISCOVERY + "secure/insecure-transport");
    public static final Setting<Boolean> DISCOVERY_INSECURE_SKIP_TLS_VERIFY = bool(
                    CLUSTERING,
                    "discovery-insecure-skip-tls-verify",
                    false,
                    "Do not verify the discovery service's certificate.")
            .yaml(DISCOVERY + "secure/insecure-skip-tls-verify");
    public static final Setting<String> DISCOVERY_CERT = text(
                    CLUSTERING, "discovery-cert", "", "Certificate file for discovery.")
            .yaml(DISCOVERY + "secure/cert");
    public static final Setting<String> DISCOVERY_KEY =
            text(CLUSTERING, "discovery-key", "", "Key file for discovery.").yaml(DISCOVERY + "secure/key");
    public static final Setting<String> DISCOVERY_CACERT = text(
                    CLUSTERING, "discovery-cacert", "", "Authority file that verifies the discovery service.")
            .yaml(DISCOVERY + "secure/cacert");
    public static final Setting<String> DISCOVERY_USER = text(
                    CLUSTERING, "discovery-user", "", "User for discovery; may be 'name:password'.")
            .yaml(DISCOVERY + "auth/username");
    public static final Setting<String> DISCOVERY_PASSWORD = text(
                    CLUSTERING, "discovery-password", "", "Password for discovery.")
            .yaml(DISCOVERY + "auth/password");
    public static final Setting<String> DISCOVERY_SRV =
            text(CLUSTERING, "discovery-srv", "", "DNS domain whose SRV records name the members.");
    public static final Setting<String> DISCOVERY_SRV_NAME =
            text(CLUSTERING, "discovery-srv-name", "", "Suffix of the SRV records' name.");
    public static final Setting<String> DISCOVERY_FALLBACK = text(
                    CLUSTERING, "discovery-fallback", "exit", "What to do if discovery fails.")
            .notInYaml()
            .oneOf("exit", "proxy");
    public static final Setting<Boolean> STRICT_RECONFIG_CHECK =
            bool(CLUSTERING, "strict-reconfig-check", true, "Refuse changes of membership that would cost the quorum.");
    public static final Setting<Boolean> PRE_VOTE =
            bool(CLUSTERING, "pre-vote", true, "Ask whether an election could be won before it is held.");
    public static final Setting<String> AUTO_COMPACTION_RETENTION = text(
                    CLUSTERING,
                    "auto-compaction-retention",
                    "0",
                    "How much history compaction keeps: hours, a duration such as 5m, or revisions; 0 for all.")
            .live();
    public static final Setting<String> AUTO_COMPACTION_MODE = text(
                    CLUSTERING,
                    "auto-compaction-mode",
                    "periodic",
                    "Whether history is kept by time or by revisions: periodic|revision.")
            .live();
    public static final Setting<String> V2_DEPRECATION = new Setting<>(
                    Type.V2_STAGE,
                    CLUSTERING,
                    "v2-deprecation",
                    "write-only",
                    "There is no v2 store. With write-only-skip-check, its keys are dropped instead of refused.")
            .notInYaml();

    public static final Setting<String> CERT_FILE = text(
                    SECURITY, "cert-file", "", "Certificate file for clients' connections.")
            .yaml(CLIENT_TLS + "cert-file");
    public static final Setting<String> KEY_FILE =
            text(SECURITY, "key-file", "", "Key file for clients' connections.").yaml(CLIENT_TLS + "key-file");
    public static final Setting<String> CLIENT_CERT_FILE = text(
                    SECURITY,
                    "client-cert-file",
                    "",
                    "Certificate with which the shell asks other members; --cert-file if empty.")
            .yaml(CLIENT_TLS + "client-cert-file");
    public static final Setting<String> CLIENT_KEY_FILE = text(
                    SECURITY, "client-key-file", "", "Private key of --client-cert-file.")
            .yaml(CLIENT_TLS + "client-key-file");
    public static final Setting<Boolean> CLIENT_CERT_AUTH = bool(
                    SECURITY, "client-cert-auth", false, "Require certificates of clients.")
            .yaml(CLIENT_TLS + "client-cert-auth");
    public static final Setting<String> CLIENT_CRL_FILE = text(
                    SECURITY, "client-crl-file", "", "Revocation list for clients' certificates.")
            .notInYaml();
    public static final Setting<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME = list(
                    SECURITY,
                    "client-cert-allowed-hostname",
                    "",
                    "Host names of which one must be in a client's certificate.")
            .yaml(CLIENT_TLS + "allowed-hostname");
    public static final Setting<String> TRUSTED_CA_FILE = text(
                    SECURITY,
                    "trusted-ca-file",
                    "",
                    "Authority file that verifies clients' certificates; requires them.")
            .yaml(CLIENT_TLS + "trusted-ca-file");
    public static final Setting<Boolean> AUTO_TLS = bool(
                    SECURITY, "auto-tls", false, "Serve clients with a certificate made at the first start.")
            .yaml(CLIENT_TLS + "auto-tls");
    public static final Setting<String> PEER_CERT_FILE = text(
                    SECURITY, "peer-cert-file", "", "Certificate file for members' connections.")
            .yaml(PEER_TLS + "cert-file");
    public static final Setting<String> PEER_KEY_FILE = text(
                    SECURITY, "peer-key-file", "", "Key file for members' connections.")
            .yaml(PEER_TLS + "key-file");
    public static final Setting<String> PEER_CLIENT_CERT_FILE = text(
                    SECURITY, "peer-client-cert-file", "", "Certificate file for connections opened to members.")
            .yaml(PEER_TLS + "client-cert-file");
    public static final Setting<String> PEER_CLIENT_KEY_FILE = text(
                    SECURITY, "peer-client-key-file", "", "Key file for connections opened to members.")
            .yaml(PEER_TLS + "client-key-file");
    public static final Setting<Boolean> PEER_CLIENT_CERT_AUTH = bool(
                    SECURITY, "peer-client-cert-auth", false, "Require certificates of members.")
            .yaml(PEER_TLS + "client-cert-auth");
    public static final Setting<String> PEER_TRUSTED_CA_FILE = text(
                    SECURITY, "peer-trusted-ca-file", "", "Authority file that verifies members' certificates.")
            .yaml(PEER_TLS + "trusted-ca-file");
    public static final Setting<String> PEER_CRL_FILE = text(
                    SECURITY, "peer-crl-file", "", "Revocation list for members' certificates.")
            .notInYaml();
    public static final Setting<Boolean> PEER_AUTO_TLS = bool(
                    SECURITY, "peer-auto-tls", false, "Connect members with certificates made at the first start.")
            .yaml(PEER_TLS + "auto-tls");
    public static final Setting<List<String>> PEER_CERT_ALLOWED_CN = list(
                    SECURITY, "peer-cert-allowed-cn", "", "Common names allowed to members.")
            .yaml(PEER_TLS + "allowed-cn");
    public static final Setting<List<String>> PEER_CERT_ALLOWED_HOSTNAME = list(
                    SECURITY,
                    "peer-cert-allowed-hostname",
                    "",
                    "Host names of which one must be in a member's certificate.")
            .yaml(PEER_TLS + "allowed-hostname");
    public static final Setting<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION = bool(
                    SECURITY,
                    "peer-skip-client-san-verification",
                    false,
                    "Do not compare a member's certificate with its address.")
            .yaml(PEER_TLS + "skip-client-san-verification");
    public static final Setting<Long> SELF_SIGNED_CERT_VALIDITY = count(
            SECURITY, "self-signed-cert-validity", 1, "Years for which certificates made at the first start hold.");
    public static final Setting<List<String>> CIPHER_SUITES =
            list(SECURITY, "cipher-suites", "", "TLS cipher suites; empty for the runtime's choice.");
    public static final Setting<String> TLS_MIN_VERSION =
            text(SECURITY, "tls-min-version", "TLS1.2", "Oldest version of TLS: TLS1.2 or TLS1.3.");
    public static final Setting<String> TLS_MAX_VERSION =
            text(SECURITY, "tls-max-version", "", "Newest version of TLS: TLS1.2, TLS1.3, or empty for no limit.");
    public static final Setting<List<String>> CORS = new Setting<>(
            Type.ORIGINS,
            SECURITY,
            "cors",
            List.of("*"),
            "Origins whose pages may call, as URLs with a port; * for all.");
    public static final Setting<List<String>> HOST_WHITELIST =
            list(SECURITY, "host-whitelist", "*", "Host names that may be asked for without TLS; * for all.");

    public static final Setting<String> AUTH_TOKEN =
            text(AUTH, "auth-token", "simple", "Kind of token with its options: 'simple' or 'jwt,…'.");
    public static final Setting<Long> BCRYPT_COST =
            count(AUTH, "bcrypt-cost", 10, "Cost of hashing a password, 4 to 31.");
    public static final Setting<Long> AUTH_TOKEN_TTL =
            count(AUTH, "auth-token-ttl", 300, "Seconds until a simple token runs out.");

    public static final Setting<Boolean> ENABLE_PPROF =
            bool(MONITORING, "enable-pprof", false, "Serve profiles under /debug/pprof.");
    public static final Setting<String> METRICS =
            text(MONITORING, "metrics", "basic", "How many metrics there are: basic|extensive.");
    public static final Setting<List<String>> LISTEN_METRICS_URLS =
            urls(MONITORING, "listen-metrics-urls", "", "Further URLs to listen on for /metrics and /health.");

    public static final Setting<String> LOGGER = text(LOGGING, "logger", "zap", "Accepted for compatibility: zap.");
    public static final Setting<List<String>> LOG_OUTPUTS =
            list(LOGGING, "log-outputs", "default", "Where the log goes: default, stderr, stdout, or paths of files.");
    public static final Setting<String> LOG_LEVEL = new Setting<>(
                    Type.LEVEL,
                    LOGGING,
                    "log-level",
                    "info",
                    "Lowest level that is logged: debug, info, warn, error, panic, fatal.")
            .live();
    public static final Setting<String> LOG_FORMAT =
            text(LOGGING, "log-format", "json", "Form of the log: json|console.");
    public static final Setting<Boolean> ENABLE_LOG_ROTATION =
            bool(LOGGING, "enable-log-rotation", false, "Rotate the one file the log goes to.");
    public static final Setting<String> LOG_ROTATION_CONFIG_JSON = text(
            LOGGING,
            "log-rotation-config-json",
            "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}",
            "How the log is rotated: maxsize in MB, maxage in days, maxbackups as a number of files; 0 for no"
                    + " limit.");

    public static final Setting<Boolean> ENABLE_DISTRIBUTED_TRACING =
            bool(TRACING, "enable-distributed-tracing", false, "Send traces to a collector of OpenTelemetry.");
    public static final Setting<String> DISTRIBUTED_TRACING_ADDRESS = text(
            TRACING, "distributed-tracing-address", "localhost:4317", "The collector's address for OTLP over gRPC.");
    public static final Setting<String> DISTRIBUTED_TRACING_SERVICE_NAME =
            text(TRACING, "distributed-tracing-service-name", "etcd", "The service's name in traces.");
    public static final Setting<String> DISTRIBUTED_TRACING_INSTANCE_ID =
            text(TRACING, "distributed-tracing-instance-id", "", "The member's name in traces. The default is --name.");
    public static final Setting<Long> DISTRIBUTED_TRACING_SAMPLING_RATE = number(
            TRACING,
            "distributed-tracing-sampling-rate",
            0,
            "How many of a million requests begin a trace. Requests with a sampled parent are always traced.");

    public static final Setting<Duration> CORRUPT_CHECK_TIME = duration(
            FEATURES,
            "corrupt-check-time",
            Duration.ZERO,
            "Time after which the leader compares its keys with those of the others again, 0 for never.");
    public static final Setting<Duration> COMPACT_HASH_CHECK_TIME = duration(
            FEATURES,
            "compact-hash-check-time",
            ofMinutes(1),
            "Time between two comparisons of compactions, with the feature gate CompactHashCheck.");
    public static final Setting<Long> COMPACTION_BATCH_LIMIT = number(
            FEATURES, "compaction-batch-limit", 0, "Most revisions that a step of a compaction removes; 0 for 1000.");
    public static final Setting<Duration> COMPACTION_SLEEP_INTERVAL = duration(
            FEATURES,
            "compaction-sleep-interval",
            Duration.ZERO,
            "Pause between two steps of a compaction; 0 for 10ms.");
    public static final Setting<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL = duration(
            FEATURES, "watch-progress-notify-interval", Duration.ZERO, "Time between two progress notices; 0 for 10m.");
    public static final Setting<Duration> DOWNGRADE_CHECK_TIME =
            duration(FEATURES, "downgrade-check-time", ofSeconds(5), "Time between two checks of a downgrade.");
    public static final Setting<Duration> WARNING_APPLY_DURATION = duration(
                    FEATURES,
                    "warning-apply-duration",
                    ofMillis(100),
                    "Applying for longer than this is worth a warning.")
            .live();
    public static final Setting<Duration> WARNING_UNARY_REQUEST_DURATION = duration(
                    FEATURES,
                    "warning-unary-request-duration",
                    ofMillis(300),
                    "A request longer than this is worth a warning.")
            .live();
    public static final Setting<Boolean> MEMORY_MLOCK =
            bool(FEATURES, "memory-mlock", false, "Refused: a Java virtual machine cannot lock its memory.");
    public static final Setting<Long> BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES = count(
            FEATURES,
            "bootstrap-defrag-threshold-megabytes",
            0,
            "Defragment at the start if that frees at least this many mebibytes.");
    public static final Setting<Long> MAX_LEARNERS = number(FEATURES, "max-learners", 1, "Most learners in a cluster.");
    public static final Setting<List<String>> FEATURE_GATES = new Setting<>(
            Type.GATES,
            FEATURES,
            "feature-gates",
            List.of(),
            "Experiments to switch on or off: 'Name=true,Other=false'.");

    public static final Setting<Boolean> UNSAFE_NO_FSYNC =
            bool(UNSAFE, "unsafe-no-fsync", false, "Do not wait for the disk. A crash then loses data.");
    public static final Setting<Boolean> FORCE_NEW_CLUSTER = bool(
            UNSAFE,
            "force-new-cluster",
            false,
            "Make this member the only one of its cluster, with the data it has; the others are lost.");

    public static final Setting<String> STORAGE_ENGINE = text(
            KVORUM,
            "storage-engine",
            "bbolt",
            "Storage engine for new data: bbolt, xodus, memory, or one of a plugin, such as rocksdb.");
    public static final Setting<Duration> SCRUB_INTERVAL = duration(
            KVORUM,
            "scrub-interval",
            Duration.ofHours(8),
            "Time from one background check of all stored data to the next; 0 for none.");
    public static final Setting<Long> HINT_INTERVAL_BYTES = count(
            KVORUM,
            "hint-interval-bytes",
            64 << 20,
            "Least bytes written to the store between two hint files, with which a start need not read the values; 0"
                    + " for none, so that each start reads and checks all data.");
    public static final Setting<String> PLUGINS_DIR = text(
            KVORUM,
            "plugins-dir",
            "",
            "Directory with jars to install, also while the member runs, beside those in 'plugins' of the"
                    + " distribution.");
    public static final Setting<String> CONFIG_DIR = text(
            KVORUM,
            "config-dir",
            "",
            "Directory with *.cfg files that are applied while the member runs; 'conf' of the distribution if empty.");
    public static final Setting<Boolean> ISOLATE_BUNDLES = bool(
            KVORUM,
            "isolate-bundles",
            false,
            "Give each bundle its own class loader: the start is slower, but libraries can be updated while the"
                    + " process runs.");
    public static final Setting<Boolean> SHELL =
            bool(KVORUM, "shell", false, "Open the shell at the terminal; the member stops when the shell ends.");
    public static final Setting<String> SHELL_LISTEN = text(
            KVORUM,
            "shell-listen",
            "",
            "Loopback address and port of the shell, such as 127.0.0.1:2399; empty for none.");
    public static final Setting<String> SHELL_TOKEN_FILE = text(
            KVORUM,
            "shell-token-file",
            "",
            "File with the token that clients of --shell-listen must send first; 'member/kvorum/shell.token' in"
                    + " the data directory if empty, created if missing.");
    public static final Setting<Boolean> CONSOLE_WEB = bool(
            KVORUM,
            "console-web",
            false,
            "Serve the console in the browser (/console on the client port) also to other machines.");
    public static final Setting<Boolean> AUTO_PROMOTE_LEARNERS =
            bool(KVORUM, "auto-promote-learners", false, "Give learners their vote as soon as they have caught up.");
    public static final Setting<Boolean> AUTO_REPAIR = bool(
            KVORUM,
            "auto-repair",
            false,
            "Repair this member while a majority of the others is healthy: corrupt or lost data, space, a slow leader."
                    + " A new cluster then waits for all its initial members.");
    public static final Setting<String> MEMBERS_FILE = text(
            KVORUM,
            "members-file",
            "",
            "With --auto-repair: a file with the members that the cluster should have, in the form of"
                    + " --initial-cluster. Listed members join by themselves; others are removed when they have stopped.");
    public static final Setting<String> BACKUP_TO = text(
            KVORUM,
            "backup-to",
            "",
            "Back up all the time to this place, such as file:///mnt/backup or s3://bucket/prefix; none if empty.");
    public static final Setting<Duration> BACKUP_LOG_INTERVAL = duration(
            KVORUM, "backup-log-interval", ofSeconds(1), "Longest time from a write until it is in the backup.");
    public static final Setting<Duration> BACKUP_SNAPSHOT_INTERVAL = duration(
            KVORUM,
            "backup-snapshot-interval",
            ofHours(1),
            "Time between two snapshots of the database, while it changes.");
    public static final Setting<Long> BACKUP_SNAPSHOT_LOG_BYTES = count(
            KVORUM,
            "backup-snapshot-log-bytes",
            256L << 20,
            "A new snapshot is also due when the log since the last one is larger than this, and than the database.");
    public static final Setting<List<String>> BACKUP_RECIPIENTS = list(
            KVORUM, "backup-recipients", "", "Encrypt the backup to these public keys of age (age1...); not if empty.");
    public static final Setting<String> BACKUP_IDENTITY_FILE = text(
            KVORUM,
            "backup-identity-file",
            "",
            "A file with a private key of age, so that the member can read its encrypted backup: to verify it, to"
                    + " undo, and to restore itself.");
    public static final Setting<Duration> BACKUP_RETENTION_LOG = duration(
            KVORUM, "backup-retention-log", ofHours(24), "How far back every moment can be restored; 0 for ever.");
    public static final Setting<Duration> BACKUP_RETENTION_AGE = duration(
            KVORUM,
            "backup-retention-age",
            Duration.ofDays(30),
            "How long older snapshots are kept: one a day for a week, then one a week; 0 for ever.");
    public static final Setting<Long> BACKUP_RETENTION_COUNT = count(
            KVORUM, "backup-retention-count", 3, "How many of the newest snapshots are kept, whatever their age.");
    public static final Setting<Duration> BACKUP_VERIFY_INTERVAL = duration(
            KVORUM,
            "backup-verify-interval",
            Duration.ZERO,
            "Time between two trial restores of the backup by a member, such as 24h; 0 for none.");
    public static final Setting<Boolean> RESTORE_IF_EMPTY = bool(
            KVORUM,
            "restore-if-empty",
            false,
            "If all initial members are empty, restore the cluster from --backup-to instead of bootstrap a new one."
                    + " Needs --auto-repair.");
    public static final Setting<String> MAX_CLUSTER_VERSION = text(
            KVORUM,
            "max-cluster-version",
            "",
            "Highest cluster version that this member sets as the leader, such as 3.5; empty for its own."
                    + " Allows going back to older members.");
    public static final Setting<List<String>> UNSAFE_SKIP_ENTRIES = list(
            KVORUM,
            "unsafe-skip-entries",
            "",
            "Log entries that the member does not apply, by index, such as 17,20-25. Only for an entry that"
                    + " stops every member; must be equal on all.");
    public static final Setting<String> AUDIT_LOG =
            text(KVORUM, "audit-log", "", "File for the audit log, 'stdout', or 'journal' for systemd; none if empty.");
    public static final Setting<String> AUDIT_POLICY = text(
            KVORUM,
            "audit-policy",
            "writes",
            "Requests in the audit log: none, writes, all, or a file with rules. Refused requests are always there.");
    public static final Setting<String> TLS_PROVIDER = text(
            KVORUM,
            "tls-provider",
            "auto",
            "TLS for clients: 'auto' selects by the certificates; 'boringssl' is faster with client"
                    + " certificates, but unusual ones need a second attempt; 'jdk'.");
    public static final Setting<String> LIMITS_FILE = text(
                    KVORUM,
                    "limits-file",
                    "",
                    "File with limits for users and key prefixes: requests, bytes, large reads, watches, leases, keys."
                            + " Read again when it changes.")
            .live();
    public static final Setting<Boolean> METRICS_WITH_NAMES = bool(
            KVORUM,
            "metrics-with-names",
            false,
            "Show requests by user and by key prefix in the metrics, which need no login.");
    public static final Setting<String> DISCOVERY_MODE = text(
            KVORUM,
            "discovery-mode",
            "",
            "How the first members find each other: static, dns, etcd or a mode of another bundle; if empty, it"
                    + " depends on the other flags.");
    public static final Setting<String> DISCOVERY_DNS_SERVER = text(
            KVORUM,
            "discovery-dns-server",
            "",
            "Name server for --discovery-srv, as 'host' or 'host:port'; empty for the system's.");

    public static final Setting<String> CONFIG_FILE = text(
                    GENERAL,
                    "config-file",
                    "",
                    "YAML file with settings; all other flags and variables are then ignored.")
            .notInYaml();
    public static final Setting<Boolean> VERSION =
            bool(GENERAL, "version", false, "Print the version and end.").notInYaml();

    static {
        for (var flag : List.of(
                "cluster-active-size",
                "cluster-remove-delay",
                "cluster-sync-interval",
                "config",
                "force",
                "max-result-buffer",
                "max-retry-attempts",
                "peer-heartbeat-interval",
                "peer-election-timeout",
                "retry-interval",
                "snapshot",
                "v",
                "vv",
                "test.coverprofile",
                "test.outputdir")) {
            text(REMOVED, flag, "", "").notInYaml();
        }
    }

    private static final List<Setting<?>> ALL = List.copyOf(BY_FLAG.values());

    /** The sections of the help text, in order. */
    public enum Group {
        MEMBER("Member"),
        CLUSTERING("Clustering"),
        SECURITY("Security"),
        AUTH("Auth"),
        MONITORING("Profiling and Monitoring"),
        LOGGING("Logging"),
        TRACING("Distributed tracing"),
        FEATURES("Features"),
        UNSAFE("Unsafe feature"),
        KVORUM("Kvorum"),
        GENERAL("General"),
        /** Flags of earlier releases that start scripts may still contain. They are ignored with a warning. */
        REMOVED("Removed");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        /** Returns the heading of the section. */
        public String title() {
            return title;
        }
    }

    /** The syntax of a value. */
    public enum Type {
        /** Any text. */
        TEXT,
        /** The lowest logged level, in upper or lower case. An empty value means info. */
        LEVEL,
        /** A stage in the removal of etcd's v2 store. */
        V2_STAGE,
        /** A boolean. On a command line, the value is optional. */
        BOOL,
        /** A 64-bit integer. */
        INT,
        /** A non-negative 64-bit integer. A value of more than 63 bits becomes the largest {@code long}. */
        UINT,
        /** A non-negative 32-bit integer. */
        UINT32,
        /** A duration in Go's syntax. */
        DURATION,
        /** A comma-separated list. */
        LIST,
        /** A list of URLs. */
        URLS,
        /** A list of URLs without paths, or {@code *} for all origins. */
        ORIGINS,
        /** A list of {@link FeatureGate}s, each with a boolean. */
        GATES;

        /**
         * Returns the name for humans: {@code text}, {@code bool}, {@code number}, {@code duration} or {@code list}.
         */
        public String word() {
            return switch (this) {
                case TEXT, LEVEL, V2_STAGE -> "text";
                case BOOL -> "bool";
                case INT, UINT, UINT32 -> "number";
                case DURATION -> "duration";
                case LIST, URLS, ORIGINS, GATES -> "list";
            };
        }
    }

    /** The position in {@link #all()}. */
    final int index = BY_FLAG.size();

    private final Type type;
    private final Group group;
    private final String flag;
    private final T byDefault;
    private final String help;

    // Only the declarations above change these.
    private String yamlPath;
    private List<String> choices = List.of();
    private boolean live;

    private Setting(Type type, Group group, String flag, T byDefault, String help) {
        this.type = type;
        this.group = group;
        this.flag = flag;
        this.byDefault = byDefault;
        this.help = help;
        this.yamlPath = flag;
        BY_FLAG.put(flag, this);
    }

    /** Returns all flags, in the order of the help text. */
    public static List<Setting<?>> all() {
        return ALL;
    }

    /** Returns the flags that configure a member: all but those of {@link Group#GENERAL} and {@link Group#REMOVED}. */
    public static List<Setting<?>> configurable() {
        return ALL.stream()
                .filter(setting -> setting.group != GENERAL && setting.group != REMOVED)
                .toList();
    }

    /** Returns the flag with this name, which has no dashes at its beginning. */
    public static Optional<Setting<?>> named(String flag) {
        return Optional.ofNullable(BY_FLAG.get(flag));
    }

    /** Returns the name of the flag, without dashes at its beginning. */
    public String flag() {
        return flag;
    }

    /** Returns the syntax of the value. */
    public Type type() {
        return type;
    }

    /** Returns the section of the help text. */
    public Group group() {
        return group;
    }

    /** Returns the value if the flag is not given. A few are then derived from other flags, as their help says. */
    public T byDefault() {
        return byDefault;
    }

    /** Returns what the flag does, in a sentence or two. */
    public String help() {
        return help;
    }

    /** Returns the keys in a configuration file, with slashes between them; empty if a file cannot set the flag. */
    public String yamlPath() {
        return yamlPath;
    }

    /** Returns the allowed values; empty if only the type limits them. */
    public List<String> choices() {
        return choices;
    }

    /** Returns whether the value may change while the member runs. */
    public boolean isLive() {
        return live;
    }

    /** Returns the flag as on a command line, with two dashes. */
    @Override
    public String toString() {
        return "--" + flag;
    }

    private Setting<T> yaml(String path) {
        yamlPath = path;
        return this;
    }

    private Setting<T> notInYaml() {
        return yaml("");
    }

    private Setting<T> oneOf(String... values) {
        choices = List.of(values);
        return this;
    }

    private Setting<T> live() {
        live = true;
        return this;
    }

    private static Setting<String> text(Group group, String flag, String byDefault, String help) {
        return new Setting<>(Type.TEXT, group, flag, byDefault, help);
    }

    private static Setting<Boolean> bool(Group group, String flag, boolean byDefault, String help) {
        return new Setting<>(Type.BOOL, group, flag, byDefault, help);
    }

    private static Setting<Long> number(Group group, String flag, long byDefault, String help) {
        return new Setting<>(Type.INT, group, flag, byDefault, help);
    }

    private static Setting<Long> count(Group group, String flag, long byDefault, String help) {
        return new Setting<>(Type.UINT, group, flag, byDefault, help);
    }

    private static Setting<Duration> duration(Group group, String flag, Duration byDefault, String help) {
        return new Setting<>(Type.DURATION, group, flag, byDefault, help);
    }

    private static Setting<List<String>> list(Group group, String flag, String byDefault, String help) {
        return new Setting<>(Type.LIST, group, flag, byDefault.isEmpty() ? List.of() : List.of(byDefault), help);
    }

    private static Setting<List<String>> urls(Group group, String flag, String byDefault, String help) {
        return new Setting<>(Type.URLS, group, flag, byDefault.isEmpty() ? List.of() : List.of(byDefault), help);
    }
}
