// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.GoDuration;
import org.kvorum.text.Url;

/** Checks combinations of settings that are each valid. */
final class Validation {
    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)(\\.(?!$)|$)){4}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
    private static final int PORT_BITS = 16;
    private static final long ELECTION_TIMEOUT_MILLIS_MAX = 50_000;

    private final MemberSettings settings;
    private final Set<String> given;
    private final boolean file;

    private Validation(MemberSettings settings, Set<String> given, boolean file) {
        this.settings = settings;
        this.given = given;
        this.file = file;
    }

    /**
     * Checks settings.
     *
     * @param given the settings that were given explicitly
     * @param file whether they come from a file
     */
    static void check(MemberSettings settings, Set<String> given, boolean file) {
        var validation = new Validation(settings, given, file);
        validation.urls();
        validation.bootstrap();
        validation.timing();
        validation.tls();
        validation.words();
        validation.gates();
        BackupUrl.check(settings.get(Setting.BACKUP_TO));
        settings.get(Setting.BACKUP_RECIPIENTS).forEach(BackupUrl::refusePrivateKeys);
    }

    private void urls() {
        for (var setting : List.of(
                Setting.LISTEN_PEER_URLS,
                Setting.LISTEN_CLIENT_URLS,
                Setting.LISTEN_CLIENT_HTTP_URLS,
                Setting.LISTEN_METRICS_URLS)) {
            for (var text : settings.get(setting)) {
                var url = Url.parse(text);
                require(url.isSocket() || bindable(url.host()), "expected IP in URL for binding (" + url + ")");
                require(url.isSocket() || isPort(url.port()), "invalid port in URL for binding (" + url + ")");
            }
        }
        for (var setting : List.of(Setting.INITIAL_ADVERTISE_PEER_URLS, Setting.ADVERTISE_CLIENT_URLS)) {
            for (var text : settings.get(setting)) {
                var url = Url.parse(text);
                boolean named = url.isSocket() || !url.host().isEmpty();
                require(
                        named,
                        setting + " \"" + settings.text(setting) + "\" must be \"host:port\": unexpected empty host ("
                                + url + ")");
            }
        }
        // With a file, the default stays in effect.
        require(
                file
                        || !given.contains(Setting.LISTEN_CLIENT_URLS.flag())
                        || given.contains(Setting.ADVERTISE_CLIENT_URLS.flag()),
                "--advertise-client-urls is required when --listen-client-urls is set explicitly");
    }

    private static boolean bindable(String host) {
        int zone = host.indexOf('%');
        return host.equals("localhost")
                || IPV4.matcher(host).matches()
                || IPV6.matcher(zone < 0 ? host : host.substring(0, zone)).matches();
    }

    private static boolean isPort(String digits) {
        return digits.isEmpty() || new BigInteger(digits).bitLength() <= PORT_BITS;
    }

    private void bootstrap() {
        int ways = 0;
        for (var setting : List.of(Setting.INITIAL_CLUSTER, Setting.DISCOVERY_SRV, Setting.DISCOVERY_ENDPOINTS)) {
            ways += given.contains(setting.flag()) && !settings.text(setting).isEmpty() ? 1 : 0;
        }
        require(
                ways < 2,
                "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \"discovery-endpoints\" or \"discovery-srv\"");
        require(
                settings.get(Setting.DISCOVERY_ENDPOINTS).isEmpty()
                        == settings.get(Setting.DISCOVERY_TOKEN).isEmpty(),
                "both --discovery-endpoints and --discovery-token must be set");
        require(
                !settings.get(Setting.DISCOVERY_FALLBACK).equals("proxy"),
                "v2 proxy is deprecated: --discovery-fallback must be \"exit\"");
        require(
                !settings.get(Setting.REPLACE_IF_EMPTY) || settings.get(Setting.AUTO_REPAIR),
                "--replace-if-empty requires --auto-repair");
        if (settings.get(Setting.RESTORE_IF_EMPTY)) {
            require(!settings.get(Setting.BACKUP_TO).isEmpty(), "--restore-if-empty requires --backup-to");
            require(
                    settings.get(Setting.AUTO_REPAIR),
                    "--restore-if-empty requires --auto-repair, which ensures that no other member has data");
        }
    }

    private void timing() {
        long priority = settings.get(Setting.LEADER_PRIORITY);
        require(priority >= 0, "--leader-priority must be >=0 (set to " + priority + ")");
        long heartbeat = settings.get(Setting.HEARTBEAT_INTERVAL);
        long election = settings.get(Setting.ELECTION_TIMEOUT);
        require(heartbeat > 0, "--heartbeat-interval must be >0 (set to " + heartbeat + "ms)");
        require(election > 0, "--election-timeout must be >0 (set to " + election + "ms)");
        // Divide instead of multiplying, which could overflow.
        require(
                heartbeat <= election / 5,
                "--election-timeout[" + election + "ms] should be at least as 5 times as --heartbeat-interval["
                        + heartbeat + "ms]");
        require(
                election <= ELECTION_TIMEOUT_MILLIS_MAX,
                "--election-timeout[" + election + "ms] is too long, and should be set less than "
                        + ELECTION_TIMEOUT_MILLIS_MAX + "ms");
        var hashCheck = settings.get(Setting.COMPACT_HASH_CHECK_TIME);
        require(
                hashCheck.compareTo(Duration.ZERO) > 0,
                "--compact-hash-check-time must be >0 (set to " + GoDuration.format(hashCheck) + ")");
    }

    private void tls() {
        TlsFlags.check(
                settings.get(Setting.TLS_MIN_VERSION),
                settings.get(Setting.TLS_MAX_VERSION),
                settings.get(Setting.CIPHER_SUITES));
    }

    private void words() {
        oneOf(Setting.AUTO_COMPACTION_MODE, "unknown auto-compaction-mode ", List.of("periodic", "revision"));
        oneOf(Setting.LOGGER, "unknown logger option ", List.of("zap"));
        oneOf(Setting.LOG_FORMAT, "unknown log format ", List.of("json", "console"));
        var outputs = settings.get(Setting.LOG_OUTPUTS);
        require(!outputs.isEmpty(), "--log-outputs must not be empty: omit it, or specify stderr, stdout or files");
        require(
                outputs.size() < 2 || !outputs.contains("default"),
                "multi logoutput for \"default\" is not supported yet");
        if (settings.get(Setting.ENABLE_LOG_ROTATION)) {
            LogRotation.check(outputs, settings.get(Setting.LOG_ROTATION_CONFIG_JSON));
        }
        retention(settings.get(Setting.AUTO_COMPACTION_RETENTION));
        require(
                !settings.get(Setting.MEMORY_MLOCK),
                "--memory-mlock is not supported, because the JVM cannot lock its memory; disable swap for"
                        + " the process instead, for example with MemorySwapMax=0 in its systemd unit");
    }

    private void oneOf(Setting<String> setting, String message, List<String> words) {
        require(
                words.contains(settings.text(setting)),
                message + "\"" + settings.text(setting) + "\"" + FlagSyntax.expecting(String.join(" or ", words)));
    }

    /** Checks a number of hours or revisions, or a duration. */
    private void retention(String text) {
        if (text.isEmpty() || (text.chars().allMatch(c -> c >= '0' && c <= '9') && text.length() < 19)) {
            return;
        }
        boolean valid;
        try {
            valid = !GoDuration.parse(text).isNegative();
        } catch (IllegalArgumentException e) {
            valid = false;
        }
        require(
                valid,
                "error parsing CompactionRetention: invalid value \"" + text + "\""
                        + FlagSyntax.expecting("a number of hours or revisions, or a duration such as 30m"));
    }

    private void gates() {
        require(
                !settings.enabled(FeatureGate.LEASE_CHECKPOINT_PERSIST)
                        || settings.enabled(FeatureGate.LEASE_CHECKPOINT),
                "enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint");
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Returns warnings about settings that are only accepted for old start scripts. */
    static List<Notice> warnings(Map<String, String> given) {
        var notices = new ArrayList<Notice>();
        if (given.containsKey(Setting.MAX_SNAPSHOTS.flag())) {
            notices.add(
                    Notice.warn("--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8", Map.of()));
        }
        var v2Stage = given.get(Setting.V2_DEPRECATION.flag());
        if (v2Stage != null) {
            var effect = v2Stage.equals("write-only-skip-check")
                    ? "With write-only-skip-check, any keys of the v2 store are discarded."
                    : "The default value is enforced, ignoring user input.";
            notices.add(Notice.warn(
                    "--v2-deprecation is deprecated and scheduled for removal in v3.8. " + effect, Map.of()));
        }
        var gone = Setting.all().stream()
                .filter(setting -> setting.group() == Setting.Group.REMOVED && given.containsKey(setting.flag()))
                .map(Setting::toString)
                .toList();
        if (!gone.isEmpty()) {
            notices.add(Notice.warn("ignoring flags that are no longer supported", Map.of("flags", gone)));
        }
        return notices;
    }
}
