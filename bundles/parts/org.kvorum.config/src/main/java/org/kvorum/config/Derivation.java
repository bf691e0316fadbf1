// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.kvorum.settings.Setting.ADVERTISE_CLIENT_URLS;
import static org.kvorum.settings.Setting.DATA_DIR;
import static org.kvorum.settings.Setting.DISCOVERY_ENDPOINTS;
import static org.kvorum.settings.Setting.DISCOVERY_MODE;
import static org.kvorum.settings.Setting.DISCOVERY_SRV;
import static org.kvorum.settings.Setting.DISCOVERY_SRV_NAME;
import static org.kvorum.settings.Setting.INITIAL_ADVERTISE_PEER_URLS;
import static org.kvorum.settings.Setting.INITIAL_CLUSTER;
import static org.kvorum.settings.Setting.LISTEN_CLIENT_URLS;
import static org.kvorum.settings.Setting.LISTEN_PEER_URLS;
import static org.kvorum.settings.Setting.LOG_FORMAT;
import static org.kvorum.settings.Setting.NAME;
import static org.kvorum.settings.Setting.RAFT_READ_TIMEOUT;
import static org.kvorum.settings.Setting.RAFT_WRITE_TIMEOUT;
import static org.kvorum.settings.Setting.WARNING_UNARY_REQUEST_DURATION;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.Url;

/** Defaults that depend on other settings. */
final class Derivation {
    private static final String ANY = "0.0.0.0";
    private static final Pattern SCHEME = Pattern.compile("(?<==)[a-zA-Z]+(?=://)");

    private MemberSettings settings;

    private Derivation(MemberSettings settings) {
        this.settings = settings;
    }

    /** Returns the given settings, which are normalized, with the defaults of all others. */
    static MemberSettings complete(Map<String, String> given, HostSystem host, List<Notice> notices) {
        var derivation = new Derivation(new MemberSettings(given));
        derivation.apply(given.keySet(), host, notices);
        return derivation.settings;
    }

    private void apply(Set<String> given, HostSystem host, List<Notice> notices) {
        for (var timeout : List.of(RAFT_READ_TIMEOUT, RAFT_WRITE_TIMEOUT)) {
            if (settings.get(timeout).compareTo(timeout.byDefault()) < 0) {
                notices.add(Notice.info(
                        "flag value is below the minimum; using the minimum",
                        Map.of("flag", timeout.flag(), "value", FlagSyntax.defaultOf(timeout))));
                set(timeout, timeout.byDefault());
            }
        }
        if (isEmpty(LOG_FORMAT)) {
            set(LOG_FORMAT, LOG_FORMAT.byDefault());
        }
        if (settings.get(WARNING_UNARY_REQUEST_DURATION).isZero()) {
            set(WARNING_UNARY_REQUEST_DURATION, WARNING_UNARY_REQUEST_DURATION.byDefault());
        }
        advertise(LISTEN_PEER_URLS, INITIAL_ADVERTISE_PEER_URLS, host);
        advertise(LISTEN_CLIENT_URLS, ADVERTISE_CLIENT_URLS, host);
        var name = isEmpty(NAME) ? NAME.byDefault() : settings.get(NAME);
        // The scheme is in lower case in the advertised URLs, with which these are compared.
        set(
                INITIAL_CLUSTER,
                SCHEME.matcher(initialCluster(name, given))
                        .replaceAll(scheme -> scheme.group().toLowerCase(Locale.ROOT)));
        if (isEmpty(DISCOVERY_MODE)) {
            set(DISCOVERY_MODE, !isEmpty(DISCOVERY_ENDPOINTS) ? "etcd" : isEmpty(DISCOVERY_SRV) ? "static" : "dns");
        }
        if (isEmpty(DATA_DIR)) {
            set(DATA_DIR, name + ".etcd");
            notices.add(Notice.warn(
                    "'data-dir' was empty; using default", Map.of(DATA_DIR.flag(), settings.get(DATA_DIR))));
        }
    }

    /** If a member listens on a wildcard address, advertises the address that others can most likely reach. */
    private void advertise(Setting<List<String>> listen, Setting<List<String>> advertise, HostSystem host) {
        if (isEmpty(listen) || !isDefault(advertise)) {
            return;
        }
        var url = Url.parse(settings.get(listen).get(0));
        if (!url.isSocket() && url.host().equals(ANY)) {
            var scheme = Url.parse(settings.get(advertise).get(0)).scheme();
            host.defaultRouteAddress()
                    .ifPresent(address -> set(advertise, List.of(scheme + "://" + address + ":" + url.port())));
        }
    }

    private String initialCluster(String name, Set<String> given) {
        boolean discovered = !Stream.of(DISCOVERY_SRV, DISCOVERY_SRV_NAME, DISCOVERY_ENDPOINTS)
                .allMatch(this::isEmpty);
        if (discovered && !given.contains(INITIAL_CLUSTER.flag())) {
            return "";
        }
        boolean urlsDerived =
                !given.contains(INITIAL_ADVERTISE_PEER_URLS.flag()) && !isDefault(INITIAL_ADVERTISE_PEER_URLS);
        if (isDefault(INITIAL_CLUSTER) && (!isDefault(NAME) || urlsDerived)) {
            return settings.get(INITIAL_ADVERTISE_PEER_URLS).stream()
                    .map(url -> name + "=" + url)
                    .collect(Collectors.joining(","));
        }
        return settings.get(INITIAL_CLUSTER);
    }

    private <T> void set(Setting<T> setting, T value) {
        settings = settings.with(setting, value);
    }

    private boolean isEmpty(Setting<?> setting) {
        return settings.text(setting).isEmpty();
    }

    private boolean isDefault(Setting<?> setting) {
        return settings.get(setting).equals(setting.byDefault());
    }
}
