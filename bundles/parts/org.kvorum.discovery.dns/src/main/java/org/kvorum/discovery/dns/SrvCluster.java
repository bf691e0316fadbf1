// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.kvorum.client.dns.SrvRecord;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.PeerUrl;

/**
 * Derives the initial cluster from the SRV records of a domain. The member itself has its own name; the other members
 * have numbers as names.
 *
 * <p>All records must resolve. If a member ignored unresolved records, it would create a different cluster than the
 * other members.
 */
final class SrvCluster {
    private static final Comparator<SrvRecord> ORDER = Comparator.comparingInt(SrvRecord::priority)
            .thenComparingInt(SrvRecord::weight)
            .thenComparing(SrvRecord::target)
            .thenComparingInt(SrvRecord::port);

    private final DnsClient names;
    private final String name;
    private final List<String> peerUrls;

    /**
     * Creates an object for a member.
     *
     * @param peerUrls the advertised peer URLs, by which the member finds itself in the records
     */
    SrvCluster(DnsClient names, String name, List<String> peerUrls) {
        this.names = names;
        this.name = name;
        this.peerUrls = peerUrls;
    }

    /** A service, such as {@code _etcd-server._tcp}, and the scheme of its members. */
    private record Service(String scheme, String name) {}

    private record Endpoint(String scheme, String host, int port) {
        static List<Endpoint> of(List<String> texts) {
            var urls = new ArrayList<Endpoint>();
            for (var text : texts) {
                var url = PeerUrl.parse(text);
                // A Unix socket has no address to compare.
                if (!url.isSocket()) {
                    urls.add(new Endpoint(url.scheme(), SrvRecord.withoutDot(url.host()), url.port()));
                }
            }
            return urls;
        }

        @Override
        public String toString() {
            return scheme + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /**
     * Returns the members in the form of {@code --initial-cluster}.
     *
     * @param domain the domain of {@code --discovery-srv}
     * @param suffix the suffix of the service names, with its dash, or empty
     * @throws IOException if a record or an address is missing
     */
    String find(String domain, String suffix) throws IOException {
        var own = ownUrls();
        var found = new LinkedHashSet<Endpoint>();
        var services = List.of(
                new Service("https", "_etcd-server-ssl" + suffix + "._tcp"),
                new Service("http", "_etcd-server" + suffix + "._tcp"));
        records(services, domain)
                .forEach((service, records) -> records.stream()
                        .filter(record -> !record.target().isEmpty())
                        .sorted(ORDER)
                        .forEach(record -> found.add(new Endpoint(service.scheme(), record.target(), record.port()))));
        if (found.isEmpty()) {
            throw new IOException("no SRV records for "
                    + services.stream()
                            .map(service -> service.name() + "." + domain)
                            .collect(Collectors.joining(" or ")));
        }
        return named(found, own);
    }

    /**
     * Returns the records of each service. A cluster may have both, so a failed lookup must not count as empty. But a
     * failure in another search domain than that of the cluster does not matter.
     */
    private Map<Service, List<SrvRecord>> records(List<Service> services, String domain) throws IOException {
        var records = new LinkedHashMap<Service, List<SrvRecord>>();
        var failures = new LinkedHashMap<Service, IOException>();
        var absoluteDomain = "";
        for (var service : services) {
            records.put(service, List.of());
            try {
                var found = names.services(service.name() + "." + domain);
                records.put(service, found.records());
                if (!found.records().isEmpty()) {
                    absoluteDomain = found.name().substring(service.name().length());
                }
            } catch (IOException e) {
                failures.put(service, e);
            }
        }
        for (var failure : failures.entrySet()) {
            if (absoluteDomain.isEmpty()) {
                throw failure.getValue();
            }
            var service = failure.getKey();
            records.put(service, names.services(service.name() + absoluteDomain).records());
        }
        return records;
    }

    private Map<Endpoint, Set<InetAddress>> ownUrls() throws IOException {
        var own = new HashMap<Endpoint, Set<InetAddress>>();
        for (var url : Endpoint.of(peerUrls)) {
            own.put(url, names.addresses(url.host()));
        }
        if (own.isEmpty()) {
            throw new DiscoveryException(
                    "--discovery-srv finds a member by its address, but --initial-advertise-peer-urls has none: "
                            + String.join(",", peerUrls));
        }
        return own;
    }

    private String named(Set<Endpoint> found, Map<Endpoint, Set<InetAddress>> own) throws IOException {
        var pairs = new ArrayList<String>();
        boolean self = false;
        int number = 0;
        for (var url : found) {
            if (isOwn(url, own)) {
                self = true;
                pairs.add(name + "=" + url);
            } else {
                number += Integer.toString(number).equals(name) ? 1 : 0;
                pairs.add(number++ + "=" + url);
            }
        }
        if (!self) {
            throw new IOException("cannot find local etcd member \"" + name + "\" in SRV records; they list "
                    + String.join(",", found.stream().map(Endpoint::toString).toList())
                    + ", and --initial-advertise-peer-urls is " + String.join(",", peerUrls));
        }
        return String.join(",", pairs);
    }

    private boolean isOwn(Endpoint url, Map<Endpoint, Set<InetAddress>> own) throws IOException {
        var addresses = names.addresses(url.host());
        for (var mine : own.entrySet()) {
            if (mine.getKey().port() == url.port() && !Collections.disjoint(mine.getValue(), addresses)) {
                if (!mine.getKey().scheme().equals(url.scheme())) {
                    throw new DiscoveryException(
                            "bootstrap at " + url + " from DNS has scheme mismatch with expected peer "
                                    + mine.getKey() + "; enter it as "
                                    + (url.scheme().equals("http") ? "_etcd-server-ssl" : "_etcd-server")
                                    + ", or correct --initial-advertise-peer-urls");
                }
                return true;
            }
        }
        return false;
    }
}
