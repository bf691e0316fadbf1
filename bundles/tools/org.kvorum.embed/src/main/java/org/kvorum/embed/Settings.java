// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.kvorum.config.CommandLineAction;
import org.kvorum.config.Notice;
import org.kvorum.config.SettingsReader;
import org.kvorum.config.SystemHost;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the settings of an embedded server to those of a member. */
final class Settings {
    private static final Logger LOG = LoggerFactory.getLogger(Settings.class);

    private Settings() {}

    /** Returns the settings with the defaults of an embedded server, and with a port in each URL. */
    static KvorumConfig completed(KvorumConfig config) {
        var clients = FreePorts.chosen(config.text(Setting.LISTEN_CLIENT_URLS, "http://127.0.0.1:0"));
        var peers = FreePorts.chosen(config.text(Setting.LISTEN_PEER_URLS, ""));
        var complete = config.clientUrls(clients).peerUrls(peers).orElse(Setting.ADVERTISE_CLIENT_URLS, clients);
        return peers.isEmpty()
                ? complete
                : withInitialCluster(complete.orElse(Setting.INITIAL_ADVERTISE_PEER_URLS, peers));
    }

    /** Makes the member bootstrap a single-member cluster if no other initial members are configured. */
    private static KvorumConfig withInitialCluster(KvorumConfig config) {
        if (config.flags().keySet().stream().anyMatch(flag -> flag.startsWith("discovery"))) {
            return config;
        }
        var urls = config.text(Setting.INITIAL_ADVERTISE_PEER_URLS, "").split(",", -1);
        var initialMembers = Arrays.stream(urls).map(url -> config.name() + "=" + url);
        return config.orElse(Setting.INITIAL_CLUSTER, initialMembers.collect(Collectors.joining(",")));
    }

    /**
     * Validates the settings like a command line.
     *
     * @throws KvorumServerException with the server's error message
     */
    static MemberSettings checked(KvorumConfig config) {
        var line = config.flags().entrySet().stream()
                .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
                .toList();
        var outcome = new SettingsReader(new SystemHost()).read(line, Map.of());
        return switch (outcome) {
            case CommandLineAction.Run run -> {
                run.notices().forEach(Settings::log);
                // On a command line, empty URLs mean the default.
                yield config.text(Setting.LISTEN_PEER_URLS, "").isEmpty()
                        ? run.settings().with(Setting.LISTEN_PEER_URLS, List.of())
                        : run.settings();
            }
            case CommandLineAction.Misuse misuse -> throw new KvorumServerException(misuse.reason());
            case CommandLineAction.Refusal refusal -> {
                var last = refusal.notices().getLast();
                throw new KvorumServerException(String.valueOf(last.fields().getOrDefault("error", last.message())));
            }
            case CommandLineAction.Help _, CommandLineAction.Version _ ->
                throw new KvorumServerException("an embedded server does not support --version and --help");
        };
    }

    private static void log(Notice notice) {
        var event = notice.level() == Notice.Level.INFO ? LOG.atDebug() : LOG.atWarn();
        for (var field : notice.fields().entrySet()) {
            event = event.addKeyValue(field.getKey(), field.getValue());
        }
        event.log(notice.message());
    }
}
