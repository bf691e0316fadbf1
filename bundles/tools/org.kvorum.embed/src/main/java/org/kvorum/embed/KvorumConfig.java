// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kvorum.settings.Setting;

/**
 * The settings of an embedded server, by etcd flag name; the most common ones have methods. Immutable: each method
 * returns a new object.
 *
 * <p>Settings have etcd's defaults, with these exceptions: clients are served on a free port of {@code 127.0.0.1}, and
 * the server opens no peer port. Environment variables and system properties are ignored.
 */
public final class KvorumConfig {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, String> flags;
    private final Duration startTimeout;
    private final Consumer<Throwable> onFailure;

    private KvorumConfig(Map<String, String> flags, Duration startTimeout, Consumer<Throwable> onFailure) {
        this.flags = Collections.unmodifiableMap(new TreeMap<>(flags));
        this.startTimeout = startTimeout;
        this.onFailure = onFailure;
    }

    /** Returns settings for a server with this data directory, which is created if it is missing. */
    public static KvorumConfig in(Path dataDirectory) {
        return new KvorumConfig(
                Map.of(Setting.DATA_DIR.flag(), dataDirectory.toString()), START_TIMEOUT, failure -> {});
    }

    /**
     * Returns the settings for servers that bootstrap a cluster together. Each listens on its peer URL, by default on a
     * free port of {@code 127.0.0.1}, and knows the peer URLs of the others.
     *
     * @throws KvorumServerException if two members have the same name
     */
    public static List<KvorumConfig> together(List<KvorumConfig> members) {
        var names = new HashSet<String>();
        for (var member : members) {
            if (!names.add(member.name())) {
                throw new KvorumServerException(
                        "several members have the name \"" + member.name() + "\"; give each a unique name");
            }
        }
        var wanted = members.stream()
                .map(member -> member.text(Setting.LISTEN_PEER_URLS, "http://127.0.0.1:0"))
                .toList();
        var peerUrls = FreePorts.chosen(wanted);
        var cluster = IntStream.range(0, peerUrls.size())
                .mapToObj(i -> members.get(i).name() + "=" + peerUrls.get(i))
                .collect(Collectors.joining(","));
        return IntStream.range(0, peerUrls.size())
                .mapToObj(i -> members.get(i).peerUrls(peerUrls.get(i)).initialCluster(cluster))
                .toList();
    }

    /**
     * Sets any flag.
     *
     * @param name the name without dashes, as in {@code quota-backend-bytes}
     * @param value the value as on the command line, as in {@code 8589934592} or {@code 5m}
     */
    public KvorumConfig flag(String name, String value) {
        var changed = new TreeMap<>(flags);
        changed.put(name, value);
        return new KvorumConfig(changed, startTimeout, onFailure);
    }

    /** Sets the member's name. The default is {@code default}. */
    public KvorumConfig name(String name) {
        return flag("name", name);
    }

    String name() {
        return text(Setting.NAME, Setting.NAME.byDefault());
    }

    /** Sets the client URLs, as in {@code http://127.0.0.1:2379}. Port 0 selects a free port at startup. */
    public KvorumConfig clientUrls(String... urls) {
        return flag(Setting.LISTEN_CLIENT_URLS.flag(), String.join(",", urls));
    }

    /**
     * Sets the peer URLs. Port 0 selects a free port at startup. The member advertises the same URLs unless
     * {@code initial-advertise-peer-urls} is set.
     */
    public KvorumConfig peerUrls(String... urls) {
        return flag(Setting.LISTEN_PEER_URLS.flag(), String.join(",", urls));
    }

    /**
     * Sets the initial members of the cluster, as in {@code a=http://127.0.0.1:2380,b=http://127.0.0.1:2381}. The
     * default is a single-member cluster.
     */
    public KvorumConfig initialCluster(String members) {
        return flag(Setting.INITIAL_CLUSTER.flag(), members);
    }

    /** Sets the storage engine, as in {@code memory}. */
    public KvorumConfig engine(String engine) {
        return flag(Setting.STORAGE_ENGINE.flag(), engine);
    }

    /** Sets how long {@link KvorumServer#start} waits until the server is ready. The default is 30 seconds. */
    public KvorumConfig startTimeout(Duration timeout) {
        return new KvorumConfig(flags, timeout, onFailure);
    }

    /**
     * Adds a callback that runs if the server fails after its start, or is removed from its cluster. It is called once,
     * on a dedicated thread. The server has stopped serving by then and should be closed; the callback may do that.
     */
    public KvorumConfig onFailure(Consumer<Throwable> callback) {
        return new KvorumConfig(flags, startTimeout, onFailure.andThen(callback));
    }

    /** Returns the flags that were set. */
    public Map<String, String> flags() {
        return flags;
    }

    /** Returns how long {@link KvorumServer#start} waits. */
    public Duration startTimeout() {
        return startTimeout;
    }

    Consumer<Throwable> onFailure() {
        return onFailure;
    }

    /** Returns the value of a flag, or the fallback if the flag is not set. */
    String text(Setting<?> setting, String otherwise) {
        return flags.getOrDefault(setting.flag(), otherwise);
    }

    /** Sets a flag unless it is set already. */
    KvorumConfig orElse(Setting<?> setting, String value) {
        return flag(setting.flag(), text(setting, value));
    }
}
