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
import static org.kvorum.settings.Setting.Group.KVORUM_BACKUP;
import static org.kvorum.settings.Setting.Group.KVORUM_CLUSTER;
import static org.kvorum.settings.Setting.Group.KVORUM_PLATFORM;
import static org.kvorum.settings.Setting.Group.KVORUM_POLICY;
import static org.kvorum.settings.Setting.Group.KVORUM_STORAGE;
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

    public static final Setting<String> NAME =
            text(MEMBER, "name", "default", "Identifies this member in --initial-cluster.");
    public static final Setting<String> DATA_DIR =
            text(MEMBER, "data-dir", "", "Where this member stores data; '${name}.etcd' if empty.");
    public static final Setting<String> WAL_DIR = text(
            MEMBER, "wal-dir", "", "Keep the write-ahead log (WAL) here; inside the data directory if" + " empty.");
    public static final Setting<Long> SNAPSHOT_COUNT = count(
                    MEMBER, "snapshot-count", 10_000, "Take a Raft snapshot after this many applied entries.")
            .live();
    public static final Setting<Long> SNAPSHOT_CATCHUP_ENTRIES = count(
                    MEMBER,
                    "snapshot-catchup-entries",
                    5_000,
                    "Number of Raft log entries kept after a snapshot, so that slow followers can catch up.")
            .live();
    public static final Setting<Long> HEARTBEAT_INTERVAL =
            count(MEMBER, "heartbeat-interval", 100, "Heartbeat interval in milliseconds.");
    public static final Setting<Long> ELECTION_TIMEOUT =
            count(MEMBER, "election-timeout", 1_000, "Election timeout in milliseconds.");
    public static final Setting<Boolean> INITIAL_ELECTION_TICK_ADVANCE =
            bool(MEMBER, "initial-election-tick-advance", true, "Shorten the first election timeout after startup.");
    public static final Setting<List<String>> LISTEN_PEER_URLS =
            urls(MEMBER, "listen-peer-urls", "http://localhost:2380", "Local URLs that accept connections from peers.");
    public static final Setting<List<String>> LISTEN_CLIENT_URLS = urls(
            MEMBER,
            "listen-client-urls",
            "http://localhost:2379",
            "Local URLs that serve clients: gRPC, and HTTP unless --listen-client-http-urls is" + " set.");
    public static final Setting<List<String>> LISTEN_CLIENT_HTTP_URLS =
            urls(MEMBER, "listen-client-http-urls", "", "Local URLs that serve clients HTTP, without gRPC.");
    public static final Setting<Long> MAX_SNAPSHOTS =
            count(MEMBER, "max-snapshots", 5, "Purge old snapshot files beyond this count; 0 keeps all (deprecated).");
    public static final Setting<Long> MAX_WALS =
            count(MEMBER, "max-wals", 5, "Purge old WAL files beyond this count; 0 keeps all.");
    public static final Setting<Long> QUOTA_BACKEND_BYTES = number(
                    MEMBER,
                    "quota-backend-bytes",
                    0,
                    "Database size quota in bytes; writes are rejected above it. 0 for 2 GiB, negative for no"
                            + " quota.")
            .live();
    public static final Setting<String> BACKEND_BBOLT_FREELIST_TYPE =
            text(MEMBER, "backend-bbolt-freelist-type", "map", "Accepted for compatibility; has no effect.");
    public static final Setting<Duration> BACKEND_BATCH_INTERVAL = duration(
            MEMBER,
            "backend-batch-interval",
            Duration.ZERO,
            "How long backend writes may stay uncommitted; 0 for 100ms.");
    public static final Setting<Long> BACKEND_BATCH_LIMIT = number(
            MEMBER, "backend-batch-limit", 0, "Commit the backend once this many writes are pending; 0 for 10000.");
    public static final Setting<Long> MAX_TXN_OPS =
            count(MEMBER, "max-txn-ops", 128, "Reject transactions with more operations than this.");
    public static final Setting<Long> MAX_REQUEST_BYTES =
            count(MEMBER, "max-request-bytes", 1_572_864, "Reject requests with more bytes than this.");
    public static final Setting<Long> MAX_CONCURRENT_STREAMS = new Setting<>(
            Type.UINT32,
            MEMBER,
            "max-concurrent-streams",
            0xFFFF_FFFFL,
            "Limit each client connection to this many open streams.");
    public static final Setting<Boolean> ENABLE_GRPC_GATEWAY =
            bool(MEMBER, "enable-grpc-gateway", true, "Also serve JSON over HTTP (gRPC gateway).");
    public static final Setting<Duration> GRPC_KEEPALIVE_MIN_TIME = duration(
            MEMBER,
            "grpc-keepalive-min-time",
            ofSeconds(5),
            "Keepalive pings at shorter intervals can disconnect a client.");
    public static final Setting<Duration> GRPC_KEEPALIVE_INTERVAL = duration(
            MEMBER, "grpc-keepalive-interval", ofHours(2), "Interval of keepalive pings to clients; 0 disables them.");
    public static final Setting<Duration> GRPC_KEEPALIVE_TIMEOUT =
            duration(MEMBER, "grpc-keepalive-timeout", ofSeconds(20), "Timeout for the response to a keepalive ping.");
    public static final Setting<Boolean> SOCKET_REUSE_PORT = bool(
                    MEMBER,
                    "socket-reuse-port",
                    false,
                    "Set SO_REUSEPORT, so that several processes can listen on the same port.")
            .yaml("socket-options/reuse-port");
    public static final Setting<Boolean> SOCKET_REUSE_ADDRESS = bool(
                    MEMBER, "socket-reuse-address", false, "Accepted for compatibility; SO_REUSEADDR is always set.")
            .yaml("socket-options/reuse-address");
    public static final Setting<Duration> RAFT_READ_TIMEOUT = duration(
                    MEMBER, "raft-read-timeout", ofSeconds(5), "Read timeout of peer connections.")
            .notInYaml();
    public static final Setting<Duration> RAFT_WRITE_TIMEOUT = duration(
                    MEMBER, "raft-write-timeout", ofSeconds(5), "Write timeout of peer connections.")
            .notInYaml();

    public static final Setting<List<String>> INITIAL_ADVERTISE_PEER_URLS = urls(
            CLUSTERING,
            "initial-advertise-peer-urls",
            "http://localhost:2380",
            "URLs at which other members reach this member.");
    public static final Setting<String> INITIAL_CLUSTER = text(
            CLUSTERING,
            "initial-cluster",
            "default=http://localhost:2380",
            "Names and peer URLs of the initial members, for bootstrapping.");
    public static final Setting<String> INITIAL_CLUSTER_STATE = text(
                    CLUSTERING,
                    "initial-cluster-state",
                    "new",
                    "At first start, bootstrap a 'new' cluster or join an 'existing' one.")
            .oneOf("new", "existing");
    public static final Setting<String> INITIAL_CLUSTER_TOKEN = text(
            CLUSTERING,
            "initial-cluster-token",
            "etcd-cluster",
            "Token that distinguishes clusters with the same URLs at bootstrap.");
    public static final Setting<List<String>> ADVERTISE_CLIENT_URLS = urls(
            CLUSTERING, "advertise-client-urls", "http://localhost:2379", "URLs at which clients reach this member.");
    public static final Setting<List<String>> DISCOVERY_ENDPOINTS = list(
                    CLUSTERING, "discovery-endpoints", "", "Endpoints of the discovery service.")
            .yaml(DISCOVERY + "endpoints");
    public static final Setting<String> DISCOVERY_TOKEN = text(
                    CLUSTERING, "discovery-token", "", "Token that identifies the cluster in the discovery service.")
            .yaml("discovery-config/token");
    public static final Setting<Duration> DISCOVERY_DIAL_TIMEOUT = duration(
                    CLUSTERING, "discovery-dial-timeout", ofSeconds(2), "Dial timeout for discovery.")
            .yaml(DISCOVERY + "dial-timeout");
    public static final Setting<Duration> DISCOVERY_REQUEST_TIMEOUT = duration(
                    CLUSTERING, "discovery-request-timeout", ofSeconds(5), "Request timeout for discovery.")
            .yaml(DISCOVERY + "request-timeout");
    public static final Setting<Duration> DISCOVERY_KEEPALIVE_TIME = duration(
                    CLUSTERING,
                    "discovery-keepalive-time",
                    ofSeconds(2),
                    "Interval of keepalive pings to the discovery service.")
            .yaml(DISCOVERY + "keepalive-time");
    public static final Setting<Duration> DISCOVERY_KEEPALIVE_TIMEOUT = duration(
                    CLUSTERING,
                    "discovery-keepalive-timeout",
                    ofSeconds(6),
                    "Timeout for the response to a keepalive ping to the discovery service.")
            .yaml(DISCOVERY + "keepalive-timeout");
    public static final Setting<Boolean> DISCOVERY_INSECURE_TRANSPORT = bool(
                    CLUSTERING,
                    "discovery-insecure-transport",
                    true,
                    "Allow connections to the discovery service without TLS.")
            .yaml(DISCOVERY + "secure/insecure-transport");
    public static final Setting<Boolean> DISCOVERY_INSECURE_SKIP_TLS_VERIFY = bool(
                    CLUSTERING,
                    "discovery-insecure-skip-tls-verify",
                    false,
                    "Do not verify the discovery service's certificate.")
            .yaml(DISCOVERY + "secure/insecure-skip-tls-verify");
    public static final Setting<String> DISCOVERY_CERT = text(
                    CLUSTERING, "discovery-cert", "", "TLS client certificate file for the discovery service.")
            .yaml(DISCOVERY + "secure/cert");
    public static final Setting<String> DISCOVERY_KEY = text(
                    CLUSTERING, "discovery-key", "", "TLS private key file for the discovery service.")
            .yaml(DISCOVERY + "secure/key");
    public static final Setting<String> DISCOVERY_CACERT = text(
                    CLUSTERING,
                    "discovery-cacert",
                    "",
                    "Certificate authority (CA) file that verifies the discovery service.")
            .yaml(DISCOVERY + "secure/cacert");
    public static final Setting<String> DISCOVERY_USER = text(
                    CLUSTERING, "discovery-user", "", "User name for the discovery service; may be 'name:password'.")
            .yaml(DISCOVERY + "auth/username");
    public static final Setting<String> DISCOVERY_PASSWORD = text(
                    CLUSTERING, "discovery-password", "", "Password for the discovery service.")
            .yaml(DISCOVERY + "auth/password");
    public static final Setting<String> DISCOVERY_SRV =
            text(CLUSTERING, "discovery-srv", "", "DNS domain whose SRV records list the initial members.");
    public static final Setting<String> DISCOVERY_SRV_NAME =
            text(CLUSTERING, "discovery-srv-name", "", "Suffix of the DNS SRV service name.");
    public static final Setting<String> DISCOVERY_FALLBACK = text(
                    CLUSTERING,
                    "discovery-fallback",
                    "exit",
                    "Obsolete; only 'exit' is accepted. The member exits if discovery fails.")
            .notInYaml()
            .oneOf("exit", "proxy");
    public static final Setting<Boolean> STRICT_RECONFIG_CHECK =
            bool(CLUSTERING, "strict-reconfig-check", true, "Change the membership only if a quorum remains.");
    public static final Setting<Boolean> PRE_VOTE = bool(
            CLUSTERING,
            "pre-vote",
            true,
            "Enable Raft Pre-Vote, so that a rejoining member does not disrupt the cluster.");
    public static final Setting<String> AUTO_COMPACTION_RETENTION = text(
                    CLUSTERING,
                    "auto-compaction-retention",
                    "0",
                    "History that auto-compaction retains: hours, a duration such as 5m, or a number of"
                            + " revisions; 0 disables it.")
            .live();
    public static final Setting<String> AUTO_COMPACTION_MODE = text(
                    CLUSTERING,
                    "auto-compaction-mode",
                    "periodic",
                    "Whether auto-compaction retains history by time or by revision count: periodic|revision.")
            .live();
    public static final Setting<String> V2_DEPRECATION = new Setting<>(
                    Type.V2_STAGE,
                    CLUSTERING,
                    "v2-deprecation",
                    "write-only",
                    "Kvorum has no v2 store. With write-only-skip-check, existing v2 keys are dropped instead"
                            + " of causing an error.")
            .notInYaml();

    public static final Setting<String> CERT_FILE = text(
                    SECURITY, "cert-file", "", "TLS certificate file of the client port.")
            .yaml(CLIENT_TLS + "cert-file");
    public static final Setting<String> KEY_FILE = text(
                    SECURITY, "key-file", "", "TLS private key file of the client port.")
            .yaml(CLIENT_TLS + "key-file");
    public static final Setting<String> CLIENT_CERT_FILE = text(
                    SECURITY,
                    "client-cert-file",
                    "",
                    "TLS client certificate that the shell uses to connect to other members; --cert-file if"
                            + " empty.")
            .yaml(CLIENT_TLS + "client-cert-file");
    public static final Setting<String> CLIENT_KEY_FILE = text(
                    SECURITY, "client-key-file", "", "Private key of --client-cert-file.")
            .yaml(CLIENT_TLS + "client-key-file");
    public static final Setting<Boolean> CLIENT_CERT_AUTH = bool(
                    SECURITY, "client-cert-auth", false, "Require certificates from clients (mutual TLS).")
            .yaml(CLIENT_TLS + "client-cert-auth");
    public static final Setting<String> CLIENT_CRL_FILE = text(
                    SECURITY, "client-crl-file", "", "Certificate revocation list (CRL) file for client certificates.")
            .notInYaml();
    public static final Setting<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME = list(
                    SECURITY,
                    "client-cert-allowed-hostname",
                    "",
                    "Allowed host names; a client certificate must contain one of them.")
            .yaml(CLIENT_TLS + "allowed-hostname");
    public static final Setting<String> TRUSTED_CA_FILE = text(
                    SECURITY,
                    "trusted-ca-file",
                    "",
                    "Certificate authority (CA) file that verifies client certificates; setting it makes them"
                            + " mandatory.")
            .yaml(CLIENT_TLS + "trusted-ca-file");
    public static final Setting<Boolean> AUTO_TLS = bool(
                    SECURITY,
                    "auto-tls",
                    false,
                    "Use TLS on the client port with a self-signed certificate, generated at the first start.")
            .yaml(CLIENT_TLS + "auto-tls");
    public static final Setting<String> PEER_CERT_FILE = text(
                    SECURITY, "peer-cert-file", "", "TLS certificate file of the peer port.")
            .yaml(PEER_TLS + "cert-file");
    public static final Setting<String> PEER_KEY_FILE = text(
                    SECURITY, "peer-key-file", "", "TLS private key file of the peer port.")
            .yaml(PEER_TLS + "key-file");
    public static final Setting<String> PEER_CLIENT_CERT_FILE = text(
                    SECURITY, "peer-client-cert-file", "", "TLS client certificate file for outgoing peer connections.")
            .yaml(PEER_TLS + "client-cert-file");
    public static final Setting<String> PEER_CLIENT_KEY_FILE = text(
                    SECURITY, "peer-client-key-file", "", "TLS private key file for outgoing peer connections.")
            .yaml(PEER_TLS + "client-key-file");
    public static final Setting<Boolean> PEER_CLIENT_CERT_AUTH = bool(
                    SECURITY, "peer-client-cert-auth", false, "Require certificates from peers (mutual TLS).")
            .yaml(PEER_TLS + "client-cert-auth");
    public static final Setting<String> PEER_TRUSTED_CA_FILE = text(
                    SECURITY,
                    "peer-trusted-ca-file",
                    "",
                    "Certificate authority (CA) file that verifies peer certificates.")
            .yaml(PEER_TLS + "trusted-ca-file");
    public static final Setting<String> PEER_CRL_FILE = text(
                    SECURITY, "peer-crl-file", "", "Certificate revocation list (CRL) file for peer certificates.")
            .notInYaml();
    public static final Setting<Boolean> PEER_AUTO_TLS = bool(
                    SECURITY,
                    "peer-auto-tls",
                    false,
                    "Use TLS between peers with self-signed certificates, generated at the first start.")
            .yaml(PEER_TLS + "auto-tls");
    public static final Setting<List<String>> PEER_CERT_ALLOWED_CN = list(
                    SECURITY, "peer-cert-allowed-cn", "", "Allowed common names (CN) of peer certificates.")
            .yaml(PEER_TLS + "allowed-cn");
    public static final Setting<List<String>> PEER_CERT_ALLOWED_HOSTNAME = list(
                    SECURITY,
                    "peer-cert-allowed-hostname",
                    "",
                    "Allowed host names; a peer certificate must contain one of them.")
            .yaml(PEER_TLS + "allowed-hostname");
    public static final Setting<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION = bool(
                    SECURITY,
                    "peer-skip-client-san-verification",
                    false,
                    "Do not check the subject alternative names (SAN) of a peer certificate against the peer's"
                            + " address.")
            .yaml(PEER_TLS + "skip-client-san-verification");
    public static final Setting<Long> SELF_SIGNED_CERT_VALIDITY = count(
            SECURITY, "self-signed-cert-validity", 1, "Validity of generated self-signed certificates, in years.");
    public static final Setting<List<String>> CIPHER_SUITES =
            list(SECURITY, "cipher-suites", "", "TLS cipher suites; the runtime's defaults if empty.");
    public static final Setting<String> TLS_MIN_VERSION =
            text(SECURITY, "tls-min-version", "TLS1.2", "Minimum TLS version: TLS1.2 or TLS1.3.");
    public static final Setting<String> TLS_MAX_VERSION =
            text(SECURITY, "tls-max-version", "", "Maximum TLS version: TLS1.2, TLS1.3, or empty for no limit.");
    public static final Setting<List<String>> CORS = new Setting<>(
            Type.ORIGINS,
            SECURITY,
            "cors",
            List.of(),
            "Other origins whose web pages may send requests (CORS), as URLs with a port; * for all.");
    public static final Setting<List<String>> HOST_WHITELIST = list(
            SECURITY,
            "host-whitelist",
            "*",
            "Allowed values of the HTTP Host header on connections without TLS; * for all.");

    public static final Setting<String> AUTH_TOKEN =
            text(AUTH, "auth-token", "simple", "Tokens that logins return: 'simple', or 'jwt,…' with options.");
    public static final Setting<Long> BCRYPT_COST =
            count(AUTH, "bcrypt-cost", 10, "bcrypt cost for password hashing, 4 to 31.");
    public static final Setting<Long> AUTH_TOKEN_TTL =
            count(AUTH, "auth-token-ttl", 300, "Lifetime (TTL) of a simple token in seconds.");

    public static final Setting<Boolean> ENABLE_PPROF =
            bool(MONITORING, "enable-pprof", false, "Serve runtime profiling data at /debug/pprof.");
    public static final Setting<String> METRICS =
            text(MONITORING, "metrics", "basic", "Level of detail of the metrics: basic|extensive.");
    public static final Setting<List<String>> LISTEN_METRICS_URLS =
            urls(MONITORING, "listen-metrics-urls", "", "Also serve /metrics and /health at these URLs.");

    public static final Setting<String> LOGGER = text(LOGGING, "logger", "zap", "Accepted for compatibility: zap.");
    public static final Setting<List<String>> LOG_OUTPUTS =
            list(LOGGING, "log-outputs", "default", "Log outputs: default, stderr, stdout, or file paths.");
    public static final Setting<String> LOG_LEVEL = new Setting<>(
                    Type.LEVEL, LOGGING, "log-level", "info", "Log level: debug, info, warn, error, panic, fatal.")
            .live();
    public static final Setting<String> LOG_FORMAT = text(LOGGING, "log-format", "json", "Log format: json|console.");
    public static final Setting<Boolean> ENABLE_LOG_ROTATION = bool(
            LOGGING, "enable-log-rotation", false, "Enable log rotation; requires exactly one file in --log-outputs.");
    public static final Setting<String> LOG_ROTATION_CONFIG_JSON = text(
            LOGGING,
            "log-rotation-config-json",
            "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}",
            "Log rotation settings: maxsize in MB, maxage in days, maxbackups as a number of files; 0"
                    + " for no limit.");

    public static final Setting<Boolean> ENABLE_DISTRIBUTED_TRACING =
            bool(TRACING, "enable-distributed-tracing", false, "Export traces with OpenTelemetry.");
    public static final Setting<String> DISTRIBUTED_TRACING_ADDRESS = text(
            TRACING,
            "distributed-tracing-address",
            "localhost:4317",
            "Address of the OpenTelemetry collector (OTLP over gRPC).");
    public static final Setting<String> DISTRIBUTED_TRACING_SERVICE_NAME =
            text(TRACING, "distributed-tracing-service-name", "etcd", "Service name in traces.");
    public static final Setting<String> DISTRIBUTED_TRACING_INSTANCE_ID =
            text(TRACING, "distributed-tracing-instance-id", "", "Service instance ID in traces; --name if empty.");
    public static final Setting<Long> DISTRIBUTED_TRACING_SAMPLING_RATE = number(
            TRACING,
            "distributed-tracing-sampling-rate",
            0,
            "Number of requests per million that are sampled. Requests with a sampled parent span are"
                    + " always traced.");

    public static final Setting<Duration> CORRUPT_CHECK_TIME = duration(
            FEATURES,
            "corrupt-check-time",
            Duration.ZERO,
            "Interval of the corruption check, in which the leader compares the members' hashes; 0" + " disables it.");
    public static final Setting<Duration> COMPACT_HASH_CHECK_TIME = duration(
            FEATURES,
            "compact-hash-check-time",
            ofMinutes(1),
            "Interval of the compaction hash check (feature gate CompactHashCheck).");
    public static final Setting<Long> COMPACTION_BATCH_LIMIT = number(
            FEATURES, "compaction-batch-limit", 0, "Compaction works in batches of this many revisions; 0 for 1000.");
    public static final Setting<Duration> COMPACTION_SLEEP_INTERVAL = duration(
            FEATURES, "compaction-sleep-interval", Duration.ZERO, "Shortest pause between compaction batches.");
    public static final Setting<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL = duration(
            FEATURES,
            "watch-progress-notify-interval",
            Duration.ZERO,
            "How often requested progress notifications are sent; 0 for 10m.");
    public static final Setting<Duration> DOWNGRADE_CHECK_TIME =
            duration(FEATURES, "downgrade-check-time", ofSeconds(5), "How often to check for downgrade completion.");
    public static final Setting<Duration> WARNING_APPLY_DURATION = duration(
                    FEATURES,
                    "warning-apply-duration",
                    ofMillis(100),
                    "Log a warning if applying an entry takes longer than this.")
            .live();
    public static final Setting<Duration> WARNING_UNARY_REQUEST_DURATION = duration(
                    FEATURES,
                    "warning-unary-request-duration",
                    ofMillis(300),
                    "Log a warning if a unary request takes longer than this.")
            .live();
    public static final Setting<Boolean> MEMORY_MLOCK =
            bool(FEATURES, "memory-mlock", false, "Not supported: the JVM cannot lock its memory.");
    public static final Setting<Long> BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES = count(
            FEATURES,
            "bootstrap-defrag-threshold-megabytes",
            0,
            "Defragment at startup if that frees at least this many MiB.");
    public static final Setting<Long> MAX_LEARNERS =
            number(FEATURES, "max-learners", 1, "Refuse to add learners beyond this count.");
    public static final Setting<List<String>> FEATURE_GATES = new Setting<>(
            Type.GATES,
            FEATURES,
            "feature-gates",
            List.of(),
            "Feature gates to enable or disable: 'Name=true,Other=false'.");

    public static final Setting<Boolean> UNSAFE_NO_FSYNC =
            bool(UNSAFE, "unsafe-no-fsync", false, "Never fsync. A crash can lose acknowledged writes.");
    public static final Setting<Boolean> FORCE_NEW_CLUSTER = bool(
            UNSAFE,
            "force-new-cluster",
            false,
            "Force a new one-member cluster from this member's data; all other members are removed,"
                    + " and the revision is bumped."
                    + " Ignored if the last start had it too.");

    public static final Setting<String> STORAGE_ENGINE = text(
            KVORUM_STORAGE,
            "storage-engine",
            "bbolt",
            "Storage engine for a new data directory: bbolt, xodus, memory, or a plugin's engine, such"
                    + " as rocksdb. JetBrains is ending the development of Xodus.");
    public static final Setting<Duration> SCRUB_INTERVAL = duration(
            KVORUM_STORAGE,
            "scrub-interval",
            Duration.ofHours(8),
            "Interval of the scrub, a background integrity check of all stored data; 0 disables it.");
    public static final Setting<String> PLUGINS_DIR = text(
            KVORUM_PLATFORM,
            "plugins-dir",
            "",
            "Additional plugin directory, besides the distribution's 'plugins'. Its jars are installed"
                    + " at startup and at runtime.");
    public static final Setting<String> CONFIG_DIR = text(
            KVORUM_PLATFORM,
            "config-dir",
            "",
            "Directory with *.cfg files that are applied at runtime; the distribution's 'conf' if empty.");
    public static final Setting<Boolean> ISOLATE_BUNDLES = bool(
            KVORUM_PLATFORM,
            "isolate-bundles",
            false,
            "Give each bundle its own class loader. Startup is slower, but libraries can be updated at" + " runtime.");
    public static final Setting<Boolean> SHELL = bool(
            KVORUM_PLATFORM,
            "shell",
            false,
            "Open the Gogo shell on the terminal; the member stops when the shell exits.");
    public static final Setting<Boolean> SHELL_SOCKET = bool(
            KVORUM_PLATFORM,
            "shell-socket",
            false,
            "Serve 'kvorumctl shell' on a Unix socket in the data directory, for the member's user and root.");
    public static final Setting<String> LOGGER_LEVELS = new Setting<String>(
                    Type.LEVELS,
                    KVORUM_PLATFORM,
                    "logger-levels",
                    "",
                    "Log levels of single loggers or packages, such as com.example=debug; they override --log-level.")
            .live();
    public static final Setting<Boolean> CONSOLE_WEB = bool(
            KVORUM_PLATFORM,
            "console-web",
            false,
            "Allow access to the web console (/console on the client port) from other hosts.");
    public static final Setting<Boolean> AUTO_PROMOTE_LEARNERS = bool(
            KVORUM_CLUSTER,
            "auto-promote-learners",
            false,
            "Promote learners to voting members as soon as they have caught up.");
    public static final Setting<Boolean> LEADER_PLACEMENT = bool(
            KVORUM_CLUSTER,
            "leader-placement",
            true,
            "Transfer leadership if another voting member has better links, or is much faster than a slow leader.");
    public static final Setting<Long> LEADER_PRIORITY = number(
            KVORUM_CLUSTER,
            "leader-priority",
            1,
            "Leadership is transferred to the healthy voting member with the highest priority. With 0, this member leads only while no other member can.");
    public static final Setting<Boolean> AUTO_REPAIR = bool(
            KVORUM_CLUSTER,
            "auto-repair",
            false,
            "Repair this member automatically while a quorum of other members is healthy: corrupt"
                    + " data, or a fragmented or full database. A new cluster then waits for"
                    + " all its initial members.");
    public static final Setting<Boolean> REPLACE_IF_EMPTY = bool(
            KVORUM_CLUSTER,
            "replace-if-empty",
            false,
            "If this member has no WAL, replace its old ID without 'kvorumctl repair approve'. Set it only if the"
                    + " platform never starts the member without its volumes. Requires --auto-repair.");
    public static final Setting<String> MEMBERS_FILE = text(
            KVORUM_CLUSTER,
            "members-file",
            "",
            "With --auto-repair: file with the desired cluster membership, in the format of"
                    + " --initial-cluster. Listed members join automatically; a member that is deleted from the"
                    + " file is removed once it has stopped.");
    public static final Setting<String> BACKUP_TO = text(
            KVORUM_BACKUP,
            "backup-to",
            "",
            "Target URL of the continuous backup, such as file:///mnt/backup or s3://bucket/prefix;"
                    + " disabled if empty.");
    public static final Setting<Duration> BACKUP_LOG_INTERVAL = duration(
            KVORUM_BACKUP,
            "backup-log-interval",
            ofSeconds(1),
            "Maximum delay until a write is in the backup (recovery point objective, RPO).");
    public static final Setting<Duration> BACKUP_SNAPSHOT_INTERVAL = duration(
            KVORUM_BACKUP,
            "backup-snapshot-interval",
            ofHours(1),
            "Interval between base snapshots in the backup, as long as the database changes.");
    public static final Setting<List<String>> BACKUP_RECIPIENTS = list(
            KVORUM_BACKUP,
            "backup-recipients",
            "",
            "Public keys (age1...) for encrypting the backup with age; unencrypted if empty.");
    public static final Setting<String> BACKUP_IDENTITY_FILE = text(
            KVORUM_BACKUP,
            "backup-identity-file",
            "",
            "File with an age private key. The member needs it to read its encrypted backup for"
                    + " verification, undo and automatic restore.");
    public static final Setting<Duration> BACKUP_RETENTION_LOG = duration(
            KVORUM_BACKUP,
            "backup-retention-log",
            ofHours(24),
            "Length of the recovery window for point-in-time recovery (PITR); 0 for unlimited.");
    public static final Setting<Duration> BACKUP_RETENTION_AGE = duration(
            KVORUM_BACKUP,
            "backup-retention-age",
            Duration.ofDays(30),
            "Retention of snapshots older than the recovery window: daily ones for a week, then weekly"
                    + " ones; 0 for unlimited.");
    public static final Setting<Long> BACKUP_RETENTION_COUNT = count(
            KVORUM_BACKUP,
            "backup-retention-count",
            3,
            "Minimum number of recent snapshots to retain, regardless of their age.");
    public static final Setting<Duration> BACKUP_VERIFY_INTERVAL = duration(
            KVORUM_BACKUP,
            "backup-verify-interval",
            Duration.ZERO,
            "Interval of backup verification, a test restore by a member, such as 24h; 0 disables it.");
    public static final Setting<Boolean> RESTORE_IF_EMPTY = bool(
            KVORUM_BACKUP,
            "restore-if-empty",
            false,
            "If all initial members are empty, restore the cluster from --backup-to instead of"
                    + " bootstrapping a new one. Requires --auto-repair, and implies --replace-if-empty.");
    public static final Setting<String> MAX_CLUSTER_VERSION = text(
            KVORUM_CLUSTER,
            "max-cluster-version",
            "",
            "Maximum cluster version that this member sets as the leader, such as 3.5; its own version"
                    + " if empty. Allows a rollback to older members.");
    public static final Setting<List<String>> UNSAFE_SKIP_ENTRIES = list(
            KVORUM_STORAGE,
            "unsafe-skip-entries",
            "",
            "Indexes of Raft log entries to skip, such as 17,20-25. Use it only for an entry that"
                    + " crashes every member. Must be the same on all members.");
    public static final Setting<String> AUDIT_LOG = text(
            KVORUM_POLICY,
            "audit-log",
            "",
            "Audit log output: a file, 'stdout', or 'journal' for systemd; disabled if empty.");
    public static final Setting<String> AUDIT_POLICY = text(
            KVORUM_POLICY,
            "audit-policy",
            "writes",
            "Requests to audit: none, writes, all, or a file with rules. Denied requests are always" + " audited.");
    public static final Setting<String> TLS_PROVIDER = text(
            KVORUM_POLICY,
            "tls-provider",
            "auto",
            "TLS provider: 'jdk', 'boringssl' or 'auto', which uses BoringSSL for certificates that are known to"
                    + " suit it. BoringSSL uses less CPU, but rejects some certificates that etcd accepts. 'boringssl'"
                    + " tries it for all clients; such a client then succeeds when it reconnects.");
    public static final Setting<String> LIMITS_FILE = text(
                    KVORUM_POLICY,
                    "limits-file",
                    "",
                    "File with rate limits and quotas per user and key prefix: requests, bytes, large reads,"
                            + " watches, leases, keys. Reloaded when it changes.")
            .live();
    public static final Setting<Boolean> METRICS_WITH_NAMES = bool(
            KVORUM_POLICY,
            "metrics-with-names",
            false,
            "Export request metrics per user and key prefix. Note that /metrics requires no" + " authentication.");
    public static final Setting<String> DISCOVERY_MODE = text(
            KVORUM_CLUSTER,
            "discovery-mode",
            "",
            "Discovery mode for bootstrapping: static, dns, etcd, or a plugin's mode; derived from the"
                    + " other flags if empty.");
    public static final Setting<String> DISCOVERY_DNS_SERVER = text(
            KVORUM_CLUSTER,
            "discovery-dns-server",
            "",
            "DNS server for --discovery-srv, as 'host' or 'host:port'; the system's resolver if empty.");

    public static final Setting<String> CONFIG_FILE = text(
                    GENERAL,
                    "config-file",
                    "",
                    "YAML configuration file. If set, all other flags and environment variables are ignored.")
            .notInYaml();
    public static final Setting<Boolean> VERSION =
            bool(GENERAL, "version", false, "Print the version and exit.").notInYaml();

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
        KVORUM_CLUSTER("Kvorum: self-repair and cluster"),
        KVORUM_BACKUP("Kvorum: continuous backup"),
        KVORUM_STORAGE("Kvorum: storage"),
        KVORUM_POLICY("Kvorum: audit, limits and TLS"),
        KVORUM_PLATFORM("Kvorum: console, shell and plugins"),
        MEMBER("Member"),
        CLUSTERING("Clustering"),
        SECURITY("Security"),
        AUTH("Auth"),
        MONITORING("Profiling and Monitoring"),
        LOGGING("Logging"),
        TRACING("Distributed tracing"),
        FEATURES("Features"),
        UNSAFE("Unsafe feature"),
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
        /** A comma-separated list of logger names, each with {@code =} and a level. */
        LEVELS,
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
                case LIST, LEVELS, URLS, ORIGINS, GATES -> "list";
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
