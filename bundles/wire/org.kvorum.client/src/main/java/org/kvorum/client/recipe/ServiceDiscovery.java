// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvorumException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyRange;
import org.kvorum.concurrent.Futures;
import org.kvorum.text.Json;

/**
 * The live addresses of a service. An instance has the key {@code SERVICE/ADDRESS}, with a value as Go's package
 * {@code naming/endpoints} writes it, so etcd's resolver for gRPC finds it too. A value that is not a JSON object
 * counts as the address itself.
 */
public final class ServiceDiscovery implements AutoCloseable {
    /** A JSON string, with its colon if it is a name, or a brace. */
    private static final Pattern TOKEN = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"\\s*(:)?|[{}]");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|(.))");

    private final PrefixCache instances;

    private ServiceDiscovery(PrefixCache instances) {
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
        var opening = PrefixCache.open(
                client,
                KeyRange.prefix(Bytes.utf8(service + "/")),
                cache -> (revision, events) -> listener.accept(addresses(cache)));
        return Futures.map(opening, ServiceDiscovery::new);
    }

    /** Returns the addresses, in the order of their keys. Makes no request; throws as {@link PrefixCache#get} does. */
    public List<String> addresses() {
        return addresses(instances);
    }

    /** Returns {@link PrefixCache#ended()}. */
    public CompletableFuture<KvorumException> ended() {
        return instances.ended();
    }

    private static List<String> addresses(PrefixCache cache) {
        return cache.entries().stream()
                .map(entry -> address(entry.text().strip()))
                .filter(address -> !address.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns the field {@code Addr} of the outermost object; empty if there is none. */
    private static String address(String value) {
        if (!value.startsWith("{")) {
            return value;
        }
        int depth = 0;
        var name = "";
        for (var token = TOKEN.matcher(value); token.find(); ) {
            if (token.group(1) == null) {
                depth += token.group().equals("{") ? 1 : -1;
            } else if (token.group(2) != null) {
                name = token.group(1);
            } else if (depth == 1 && name.equals("Addr")) {
                return ESCAPE.matcher(token.group(1))
                        .replaceAll(escape -> Matcher.quoteReplacement(
                                escape.group(1) == null
                                        ? escape.group(2)
                                        : Character.toString(Integer.parseInt(escape.group(1), 16))));
            }
        }
        return "";
    }

    /** Stops watching. */
    @Override
    public void close() {
        instances.close();
    }
}
