// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.kvorum.client.dns.SrvRecord;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Address;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.ResolverConfig;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * Looks up records with dnsjava, without a cache. A result has all records of its name. All methods block.
 *
 * @param search the search domains
 * @param ndots a name with fewer dots is first looked up in the search domains
 * @param system whether the system's resolver finds the addresses, as it does for connections
 */
record DnsClient(List<InetSocketAddress> servers, List<Name> search, int ndots, boolean system) {
    private static final int ATTEMPTS = 2;

    /**
     * The SRV records of a name.
     *
     * @param name the absolute name that has the records, if there are any
     */
    record Services(String name, List<SrvRecord> records) {}

    private record Found(Name name, List<Record> records) {}

    /** Reads the system's configuration, which may change while a machine boots. dnsjava's readers are shared. */
    static synchronized DnsClient ofSystem() {
        var config = new ResolverConfig();
        return new DnsClient(config.servers(), config.searchPath(), config.ndots(), true);
    }

    /** Uses only this server, also for addresses. */
    static DnsClient at(InetSocketAddress server) throws IOException {
        var servers = ofHost(server.getHostString()).stream()
                .map(address -> new InetSocketAddress(address, server.getPort()))
                .toList();
        return new DnsClient(servers, List.of(), 1, false);
    }

    /**
     * Returns the records from the first search domain that has some.
     *
     * @throws IOException if there are none, and a query has failed
     */
    Services services(String name) throws IOException {
        var found = lookUp(name, Type.SRV);
        var records = new ArrayList<SrvRecord>();
        for (var record : found.records) {
            if (record instanceof SRVRecord srv) {
                var target = SrvRecord.withoutDot(srv.getTarget().toString());
                records.add(new SrvRecord(srv.getPriority(), srv.getWeight(), srv.getPort(), target));
            }
        }
        return new Services(found.name.toString(), records);
    }

    /**
     * Returns the addresses of a host, at least one. For an address, returns the address itself.
     *
     * @throws IOException if a query has failed, or the host has no address
     */
    Set<InetAddress> addresses(String host) throws IOException {
        // Let the system resolve names without a dot, such as localhost.
        if (system || !host.contains(".") || host.contains(":") || Address.isDottedQuad(host)) {
            return ofHost(host);
        }
        var addresses = new LinkedHashSet<InetAddress>();
        for (int type : List.of(Type.A, Type.AAAA)) {
            for (var record : lookUp(host + ".", type).records) {
                addresses.add(record instanceof ARecord a ? a.getAddress() : ((AAAARecord) record).getAddress());
            }
        }
        if (addresses.isEmpty()) {
            throw new IOException("no such host: " + host);
        }
        return addresses;
    }

    private static Set<InetAddress> ofHost(String host) throws IOException {
        try {
            return new LinkedHashSet<>(List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException e) {
            throw new IOException("no such host: " + host, e);
        }
    }

    private Found lookUp(String name, int type) throws IOException {
        var resolver = new Servers(servers.stream().map(StrictResolver::new).toArray(Resolver[]::new));
        var lookup = new Lookup(name, type);
        lookup.setResolver(resolver);
        lookup.setSearchPath(search);
        lookup.setNdots(ndots);
        lookup.setCache(null);
        lookup.setHostsFileParser(null);
        var records = lookup.run();
        if (lookup.getResult() == Lookup.SUCCESSFUL) {
            var aliases = lookup.getAliases();
            return new Found(aliases.length > 0 ? aliases[0] : records[0].getName(), List.of(records));
        }
        if (resolver.failure.isEmpty()
                && (lookup.getResult() == Lookup.HOST_NOT_FOUND || lookup.getResult() == Lookup.TYPE_NOT_FOUND)) {
            return new Found(Name.fromString(name), List.of());
        }
        var at = servers.stream()
                .map(server -> server.getAddress().getHostAddress() + " port " + server.getPort())
                .toList();
        throw new IOException("lookup of " + Type.string(type) + " " + name + " at " + String.join(", ", at)
                + " failed: " + (resolver.failure.isEmpty() ? lookup.getErrorString() : resolver.failure));
    }

    /** Queries on the caller's thread, and remembers why a query has failed, which {@link Lookup} does not tell. */
    private static final class Servers extends ExtendedResolver {
        String failure = "";

        Servers(Resolver[] servers) {
            super(servers);
            setRetries(ATTEMPTS);
            setTimeout(Duration.ofMinutes(1));
        }

        @Override
        public Message send(Message query) throws IOException {
            try {
                return sendAsync(query, Runnable::run).toCompletableFuture().join();
            } catch (CompletionException e) {
                var cause = e.getCause() == null ? e : e.getCause();
                failure = query.getQuestion().getName() + ": "
                        + (cause.getClass() == IOException.class ? cause.getMessage() : cause);
                throw new IOException(failure, e);
            }
        }
    }
}
