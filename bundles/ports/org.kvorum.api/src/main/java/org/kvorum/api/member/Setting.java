// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * A setting that the code reads: the name of its flag, and the type of its value. The help text of the flags says what
 * each one does; {@link MemberSettings#get} returns the value.
 *
 * @param flag the name of the flag, without dashes at its beginning
 * @param reader reads the value from the text that {@link MemberSettings} keeps
 * @param <T> the type of the value
 */
public record Setting<T>(String flag, Function<String, T> reader) {
    // ------------------------------------------------------------ member

    public static final Setting<String> NAME = text("name");
    public static final Setting<String> DATA_DIR = text("data-dir");
    public static final Setting<String> WAL_DIR = text("wal-dir");
    public static final Setting<Long> SNAPSHOT_COUNT = number("snapshot-count");
    public static final Setting<Long> SNAPSHOT_CATCHUP_ENTRIES = number("snapshot-catchup-entries");
    /** Milliseconds. */
    public static final Setting<Long> HEARTBEAT_INTERVAL = number("heartbeat-interval");
    /** Milliseconds. */
    public static final Setting<Long> ELECTION_TIMEOUT = number("election-timeout");

    public static final Setting<Boolean> INITIAL_ELECTION_TICK_ADVANCE = bool("initial-election-tick-advance");
    public static final Setting<List<String>> LISTEN_PEER_URLS = list("listen-peer-urls");
    public static final Setting<List<String>> LISTEN_CLIENT_URLS = list("listen-client-urls");
    public static final Setting<List<String>> LISTEN_CLIENT_HTTP_URLS = list("listen-client-http-urls");
    public static final Setting<Long> MAX_SNAPSHOTS = number("max-snapshots");
    public static final Setting<Long> MAX_WALS = number("max-wals");
    /** 0 for the default, negative for no limit. */
    public static final Setting<Long> QUOTA_BACKEND_BYTES = number("quota-backend-bytes");

    public static final Setting<Duration> BACKEND_BATCH_INTERVAL = duration("backend-batch-interval");
    public static final Setting<Long> BACKEND_BATCH_LIMIT = number("backend-batch-limit");
    public static final Setting<Long> MAX_TXN_OPS = number("max-txn-ops");
    public static final Setting<Long> MAX_REQUEST_BYTES = number("max-request-bytes");
    public static final Setting<Long> MAX_CONCURRENT_STREAMS = number("max-concurrent-streams");
    public static final Setting<Boolean> ENABLE_GRPC_GATEWAY = bool("enable-grpc-gateway");
    public static final Setting<Duration> GRPC_KEEPALIVE_MIN_TIME = duration("grpc-keepalive-min-time");
    public static final Setting<Duration> GRPC_KEEPALIVE_INTERVAL = duration("grpc-keepalive-interval");
    public static final Setting<Duration> GRPC_KEEPALIVE_TIMEOUT = duration("grpc-keepalive-timeout");
    public static final Setting<Duration> RAFT_READ_TIMEOUT = duration("raft-read-timeout");
    public static final Setting<Duration> RAFT_WRITE_TIMEOUT = duration("raft-write-timeout");

    // ------------------------------------------------------------ clustering

    public static final Setting<List<String>> INITIAL_ADVERTISE_PEER_URLS = list("initial-advertise-peer-urls");
    public static final Setting<String> INITIAL_CLUSTER = text("initial-cluster");
    public static final Setting<String> INITIAL_CLUSTER_STATE = text("initial-cluster-state");
    public static final Setting<String> INITIAL_CLUSTER_TOKEN = text("initial-cluster-token");
    public static final Setting<List<String>> ADVERTISE_CLIENT_URLS = list("advertise-client-urls");
    public static final Setting<List<String>> DISCOVERY_ENDPOINTS = list("discovery-endpoints");
    public static final Setting<String> DISCOVERY_TOKEN = text("discovery-token");
    public static final Setting<Duration> DISCOVERY_DIAL_TIMEOUT = duration("discovery-dial-timeout");
    public static final Setting<Duration> DISCOVERY_REQUEST_TIMEOUT = duration("discovery-request-timeout");
    public static final Setting<Duration> DISCOVERY_KEEPALIVE_TIME = duration("discovery-keepalive-time");
    public static final Setting<Duration> DISCOVERY_KEEPALIVE_TIMEOUT = duration("discovery-keepalive-timeout");
    public static final Setting<Boolean> DISCOVERY_INSECURE_TRANSPORT = bool("discovery-insecure-transport");
    public static final Setting<Boolean> DISCOVERY_INSECURE_SKIP_TLS_VERIFY =
            bool("discovery-insecure-skip-tls-verify");
    public static final Setting<String> DISCOVERY_CERT = text("discovery-cert");
    public static final Setting<String> DISCOVERY_KEY = text("discovery-key");
    public static final Setting<String> DISCOVERY_CACERT = text("discovery-cacert");
    public static final Setting<String> DISCOVERY_USER = text("discovery-user");
    public static final Setting<String> DISCOVERY_PASSWORD = text("discovery-password");
    public static final Setting<String> DISCOVERY_SRV = text("discovery-srv");
    public static final Setting<String> DISCOVERY_SRV_NAME = text("discovery-srv-name");
    public static final Setting<Boolean> STRICT_RECONFIG_CHECK = bool("strict-reconfig-check");
    public static final Setting<Boolean> PRE_VOTE = bool("pre-vote");
    public static final Setting<String> AUTO_COMPACTION_RETENTION = text("auto-compaction-retention");
    public static final Setting<String> AUTO_COMPACTION_MODE = text("auto-compaction-mode");

    // ------------------------------------------------------------ security

    public static final Setting<String> CERT_FILE = text("cert-file");
    public static final Setting<String> KEY_FILE = text("key-file");
    public static final Setting<Boolean> CLIENT_CERT_AUTH = bool("client-cert-auth");
    public static final Setting<String> CLIENT_CRL_FILE = text("client-crl-file");
    public static final Setting<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME = list("client-cert-allowed-hostname");
    public static final Setting<String> TRUSTED_CA_FILE = text("trusted-ca-file");
    public static final Setting<Boolean> AUTO_TLS = bool("auto-tls");
    public static final Setting<String> PEER_CERT_FILE = text("peer-cert-file");
    public static final Setting<String> PEER_KEY_FILE = text("peer-key-file");
    public static final Setting<String> PEER_CLIENT_CERT_FILE = text("peer-client-cert-file");
    public static final Setting<String> PEER_CLIENT_KEY_FILE = text("peer-client-key-file");
    public static final Setting<Boolean> PEER_CLIENT_CERT_AUTH = bool("peer-client-cert-auth");
    public static final Setting<String> PEER_TRUSTED_CA_FILE = text("peer-trusted-ca-file");
    public static final Setting<String> PEER_CRL_FILE = text("peer-crl-file");
    public static final Setting<Boolean> PEER_AUTO_TLS = bool("peer-auto-tls");
    public static final Setting<List<String>> PEER_CERT_ALLOWED_CN = list("peer-cert-allowed-cn");
    public static final Setting<List<String>> PEER_CERT_ALLOWED_HOSTNAME = list("peer-cert-allowed-hostname");
    public static final Setting<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION = bool("peer-skip-client-san-verification");
    /** Years. */
    public static final Setting<Long> SELF_SIGNED_CERT_VALIDITY = number("self-signed-cert-validity");

    public static final Setting<List<String>> CIPHER_SUITES = list("cipher-suites");
    public static final Setting<String> TLS_MIN_VERSION = text("tls-min-version");
    public static final Setting<String> TLS_MAX_VERSION = text("tls-max-version");
    public static final Setting<String> AUTH_TOKEN = text("auth-token");
    public static final Setting<Long> BCRYPT_COST = number("bcrypt-cost");
    /** Seconds. */
    public static final Setting<Long> AUTH_TOKEN_TTL = number("auth-token-ttl");

    public static final Setting<List<String>> CORS = list("cors");
    public static final Setting<List<String>> HOST_WHITELIST = list("host-whitelist");

    // ------------------------------------------------------------ profiling and monitoring

    /** Whether clients may read profiles of this process. */
    public static final Setting<Boolean> ENABLE_PPROF = bool("enable-pprof");

    public static final Setting<List<String>> LISTEN_METRICS_URLS = list("listen-metrics-urls");

    // ------------------------------------------------------------ logging

    public static final Setting<List<String>> LOG_OUTPUTS = list("log-outputs");
    public static final Setting<Boolean> ENABLE_LOG_ROTATION = bool("enable-log-rotation");
    public static final Setting<String> LOG_ROTATION_CONFIG_JSON = text("log-rotation-config-json");
    public static final Setting<String> METRICS = text("metrics");
    public static final Setting<Boolean> SOCKET_REUSE_PORT = bool("socket-reuse-port");
    public static final Setting<String> LOG_LEVEL = text("log-level");
    public static final Setting<String> LOG_FORMAT = text("log-format");

    // ------------------------------------------------------------ distributed tracing

    public static final Setting<Boolean> ENABLE_DISTRIBUTED_TRACING = bool("enable-distributed-tracing");
    public static final Setting<String> DISTRIBUTED_TRACING_ADDRESS = text("distributed-tracing-address");
    public static final Setting<String> DISTRIBUTED_TRACING_SERVICE_NAME = text("distributed-tracing-service-name");
    public static final Setting<String> DISTRIBUTED_TRACING_INSTANCE_ID = text("distributed-tracing-instance-id");
    /** In a million. */
    public static final Setting<Long> DISTRIBUTED_TRACING_SAMPLING_RATE = number("distributed-tracing-sampling-rate");

    // ------------------------------------------------------------ features

    public static final Setting<Long> COMPACTION_BATCH_LIMIT = number("compaction-batch-limit");
    public static final Setting<Duration> COMPACTION_SLEEP_INTERVAL = duration("compaction-sleep-interval");
    public static final Setting<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL = duration("watch-progress-notify-interval");
    public static final Setting<Duration> DOWNGRADE_CHECK_TIME = duration("downgrade-check-time");
    public static final Setting<Duration> CORRUPT_CHECK_TIME = duration("corrupt-check-time");
    public static final Setting<Duration> COMPACT_HASH_CHECK_TIME = duration("compact-hash-check-time");
    public static final Setting<Duration> WARNING_APPLY_DURATION = duration("warning-apply-duration");
    public static final Setting<Duration> WARNING_UNARY_REQUEST_DURATION = duration("warning-unary-request-duration");
    public static final Setting<Long> BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES =
            number("bootstrap-defrag-threshold-megabytes");
    public static final Setting<Long> MAX_LEARNERS = number("max-learners");
    public static final Setting<List<String>> FEATURE_GATES = list("feature-gates");

    // ------------------------------------------------------------ unsafe feature

    public static final Setting<Boolean> UNSAFE_NO_FSYNC = bool("unsafe-no-fsync");
    public static final Setting<Boolean> FORCE_NEW_CLUSTER = bool("force-new-cluster");

    // ------------------------------------------------------------ Kvorum

    public static final Setting<String> STORAGE_ENGINE = text("storage-engine");
    public static final Setting<String> PLUGINS_DIR = text("plugins-dir");
    public static final Setting<String> CONFIG_DIR = text("config-dir");
    /** Whether the launcher gives each bundle a class loader of its own. */
    public static final Setting<Boolean> ISOLATE_BUNDLES = bool("isolate-bundles");

    public static final Setting<Boolean> SHELL = bool("shell");
    public static final Setting<String> SHELL_LISTEN = text("shell-listen");
    public static final Setting<String> SHELL_TOKEN_FILE = text("shell-token-file");
    /** Whether the console in the browser is also served to other machines. */
    public static final Setting<Boolean> CONSOLE_WEB = bool("console-web");

    public static final Setting<Boolean> AUTO_PROMOTE_LEARNERS = bool("auto-promote-learners");
    public static final Setting<String> MAX_CLUSTER_VERSION = text("max-cluster-version");
    public static final Setting<List<String>> UNSAFE_SKIP_ENTRIES = list("unsafe-skip-entries");
    public static final Setting<String> AUDIT_LOG = text("audit-log");
    public static final Setting<String> AUDIT_POLICY = text("audit-policy");
    public static final Setting<Boolean> METRICS_WITH_NAMES = bool("metrics-with-names");
    public static final Setting<String> LIMITS_FILE = text("limits-file");
    public static final Setting<String> TLS_PROVIDER = text("tls-provider");
    public static final Setting<String> DISCOVERY_MODE = text("discovery-mode");
    public static final Setting<String> DISCOVERY_DNS_SERVER = text("discovery-dns-server");

    private static Setting<String> text(String flag) {
        return new Setting<>(flag, text -> text);
    }

    static Setting<Boolean> bool(String flag) {
        return new Setting<>(flag, Boolean::parseBoolean);
    }

    static Setting<Long> number(String flag) {
        return new Setting<>(flag, Long::parseLong);
    }

    static Setting<Duration> duration(String flag) {
        return new Setting<>(flag, nanos -> Duration.ofNanos(Long.parseLong(nanos)));
    }

    static Setting<List<String>> list(String flag) {
        return new Setting<>(flag, text -> text.isEmpty() ? List.of() : List.of(text.split(",")));
    }
}
