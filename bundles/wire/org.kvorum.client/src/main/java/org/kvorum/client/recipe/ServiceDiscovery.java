// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.text.Json;

/**
 * The live addresses of a service. An instance has the key {@code SERVICE/ADDRESS}, with a value as Go's package
 * {@code naming/endpoints} writes it, so etcd's resolver for gRPC finds it too. As in Go, any other value is skipped.
 *
 * <p>The instances of {@code api/v2} are not those of {@code api}. If a key ends with the address in its value, the
 * rest is the service. Go's clients may choose other keys; then the service is what precedes the last slash.
 */
public final class ServiceDiscovery implements AutoCloseable {
    private final PrefixCache instances;
    private final String service;

    /**
     * An instance of a service.
     *
     * @param key its key
     * @param address its address, usually {@code host:port}
     * @param metadata its field {@code Metadata} as JSON; the text {@code null} if there is none
     */
    public record Instance(String key, String address, String metadata) {}

    private ServiceDiscovery(PrefixCache instances, String service) {
        this.service = service;
        this.instances = instances;
    }

    /**
     * Registers an instance of a service, until the result is closed or this process dies.
     *
     * @param ttl how long others still find the address after this process dies
     */
    public static CompletableFuture<Registration> register(
            Client client, String service, String address, Duration ttl) {
        var value = "{\"Op\":0,\"Addr\":" + Json.encode(address) + ",\"Metadata\":null}";
        return Registration.open(client, service + "/" + address, value, ttl);
    }

    /** Starts to watch the instances of a service. Completes when it knows the current ones. */
    public static CompletableFuture<ServiceDiscovery> open(Client client, String service) {
        return open(client, service, addresses -> {});
    }

    /**
     * Starts to watch the instances of a service. Completes when it knows the current ones.
     *
     * @param listener receives all addresses after each change, and initially if there are any
     */
    public static CompletableFuture<ServiceDiscovery> open(
            Client client, String service, Consumer<List<String>> listener) {
        return PrefixCache.start(client, KeyRange.prefix(Bytes.utf8(service + "/")), cache -> (revision, events) -> {
                    var touched = events.stream()
                            .flatMap(event -> Stream.concat(Stream.of(event.entry()), event.previous().stream()));
                    if (parse(service, touched).findAny().isPresent()) {
                        listener.accept(addresses(service, cache.lastEntries()));
                    }
                })
                .whenReady(cache -> new ServiceDiscovery(cache, service));
    }

    /**
     * Returns the addresses, in the order of their keys. Makes no request; throws as {@link PrefixCache#get(String)}
     * does.
     */
    public List<String> addresses() {
        return addresses(service, instances.entries());
    }

    /**
     * Returns the instances, in the order of their keys. Makes no request; throws as {@link PrefixCache#get(String)}
     * does.
     */
    public List<Instance> instances() {
        return parse(service, instances.entries().stream()).toList();
    }

    /** Returns whether the list may be out of date; see {@link PrefixCache#isStale()}. */
    public boolean isStale() {
        return instances.isStale();
    }

    /** Completes when the list shows this revision or a later one; see {@link PrefixCache#awaitRevision}. */
    public CompletableFuture<Void> awaitRevision(long revision) {
        return instances.awaitRevision(revision);
    }

    /** Returns {@link PrefixCache#ended()}. */
    public CompletableFuture<KvorumException> ended() {
        return instances.ended();
    }

    private static List<String> addresses(String service, List<KvEntry> entries) {
        return parse(service, entries.stream())
                .map(Instance::address)
                .filter(address -> !address.isEmpty())
                .distinct()
                .toList();
    }

    private static Stream<Instance> parse(String service, Stream<KvEntry> entries) {
        return entries.flatMap(entry -> InstanceParser.parse(entry).stream())
                .filter(instance -> serviceOf(instance).equals(service));
    }

    private static String serviceOf(Instance instance) {
        var key = instance.key();
        var suffix = "/" + instance.address();
        return key.substring(0, key.endsWith(suffix) ? key.length() - suffix.length() : key.lastIndexOf('/'));
    }

    /** Stops watching. */
    @Override
    public void close() {
        instances.close();
    }
}
