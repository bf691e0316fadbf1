// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.naming.CompositeName;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.NoInitialContextException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;
import org.kvorum.text.HostPort;

/** Sends DNS queries to the system's name servers, or to a configured server. All may block for seconds. */
public final class NameServer {
    /** Three attempts. Each has twice the timeout of the previous one. */
    private static final String FIRST_TIMEOUT_MILLIS = "500";

    private static final String TRIES = "3";

    private static final int PORT = 53;

    /** A name or an IPv4 address, else an IPv6 address. */
    private static final Pattern HOST = Pattern.compile("[^:\\[\\]/]+|[0-9a-fA-F:.]+");

    private final String url;
    private final boolean named;
    private final List<String> searchDomains;
    private final @Nullable SrvResolver resolver;

    private NameServer(String url, boolean named, List<String> searchDomains, @Nullable SrvResolver resolver) {
        this.url = url;
        this.named = named;
        this.searchDomains = List.copyOf(searchDomains);
        this.resolver = resolver;
    }

    /**
     * Uses the system's name servers. A name without a trailing dot is also looked up in the search domains. Without an
     * {@link SrvResolver}, the JDK's DNS client may return only some of the records of a name.
     */
    public static NameServer ofSystem() {
        var resolver = ServiceLoader.load(SrvResolver.class, NameServer.class.getClassLoader())
                .findFirst()
                .orElse(null);
        return new NameServer("dns:", false, ResolverFile.searchDomains(Path.of("/etc/resolv.conf")), resolver);
    }

    /**
     * Uses only this server, also to resolve addresses.
     *
     * @param server {@code host} or {@code host:port}; an IPv6 address with a port needs brackets
     * @throws IllegalArgumentException if it has neither form
     */
    public static NameServer at(String server) {
        return new NameServer("dns://" + parse(server), true, List.of(), null);
    }

    /**
     * Returns the unresolved address of a name server.
     *
     * @throws IllegalArgumentException as for {@link #at}
     */
    public static InetSocketAddress addressOf(String server) {
        var parsed = parse(server);
        return InetSocketAddress.createUnresolved(parsed.host(), parsed.port());
    }

    static HostPort parse(String text) {
        try {
            var server = HostPort.hasPort(text) ? HostPort.parse(text) : new HostPort(HostPort.hostOf(text), PORT);
            if (HOST.matcher(server.host()).matches() && server.port() > 0 && server.port() < 1 << 16) {
                return server;
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw new IllegalArgumentException("\"" + text + "\" is not of the form host or host:port");
    }

    /**
     * An endpoint for clients, with the fields of its record.
     *
     * @param url with {@code http} or {@code https}, and a port
     */
    public record ClientEndpoint(String url, int priority, int weight) {}

    /**
     * Returns the endpoints in the records {@code _etcd-client-ssl._tcp} and {@code _etcd-client._tcp} of a domain; at
     * least one.
     *
     * @param name the suffix of the service names; may be empty
     * @param insecure whether to include endpoints without TLS
     * @param ignored receives the URLs that are left out for that reason
     * @throws IOException if there are none
     */
    public List<ClientEndpoint> clientEndpoints(String domain, String name, boolean insecure, Consumer<String> ignored)
            throws IOException {
        var found = new ArrayList<ClientEndpoint>();
        var problems = new StringBuilder();
        for (var scheme : List.of("https", "http")) {
            var service =
                    (scheme.equals("https") ? "_etcd-client-ssl" : "_etcd-client") + (name.isEmpty() ? "" : "-" + name);
            try {
                for (var record : services(service + "._tcp." + domain)) {
                    var url = scheme + "://" + record.endpoint();
                    if (scheme.equals("http") && !insecure) {
                        ignored.accept(url);
                        problems.append("; ").append(url).append(" does not use TLS");
                    } else if (!record.target().isEmpty()) {
                        found.add(new ClientEndpoint(url, record.priority(), record.weight()));
                    }
                }
            } catch (IOException e) {
                problems.append("; ").append(e.getMessage());
            }
        }
        if (found.isEmpty()) {
            throw new IOException("no endpoints in the SRV records of " + domain + problems);
        }
        return found;
    }

    /**
     * Returns the SRV records of a name, empty if there are none.
     *
     * @throws IOException if no server gave a response
     */
    public List<SrvRecord> services(String name) throws IOException {
        if (resolver != null) {
            return resolver.services(name);
        }
        var candidates = new ArrayList<>(List.of(name));
        if (!name.endsWith(".")) {
            searchDomains.forEach(domain -> candidates.add(name + "." + domain));
        }
        IOException failure = null;
        for (var candidate : candidates) {
            try {
                var records = records(candidate, "SRV");
                if (!records.isEmpty()) {
                    return records.stream().map(SrvRecord::parse).toList();
                }
            } catch (IOException e) {
                failure = e;
            } catch (IllegalArgumentException e) {
                throw new IOException("lookup of SRV " + name + " failed: " + e.getMessage(), e);
            }
        }
        if (failure != null) {
            throw failure;
        }
        return List.of();
    }

    /**
     * Returns the addresses of a host. For an address, returns the address itself.
     *
     * @throws IOException if no server gave a response, or the host has no address
     */
    public Set<InetAddress> addresses(String host) throws IOException {
        try {
            // Let the system resolve names without a dot, such as localhost.
            if (!named || isLiteral(host) || host.indexOf('.') < 0) {
                return new LinkedHashSet<>(List.of(InetAddress.getAllByName(host)));
            }
            var addresses = new LinkedHashSet<InetAddress>();
            for (var type : List.of("A", "AAAA")) {
                for (var record : records(host, type)) {
                    addresses.add(InetAddress.getByName(record));
                }
            }
            if (!addresses.isEmpty()) {
                return addresses;
            }
        } catch (UnknownHostException e) {
            // reported below
        }
        throw new IOException("no such host: " + host);
    }

    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }

    // JNDI is dangerous when it creates objects from the response of a server, as lookup() does. Attributes of its DNS
    // provider contain only text.
    @SuppressWarnings("BanJNDI")
    private List<String> records(String name, String type) throws IOException {
        var absolute = name.endsWith(".") ? name : name + ".";
        try {
            var context = new InitialDirContext(environment());
            try {
                // A name with a single component, so that JNDI does not interpret special characters.
                return texts(context.getAttributes(new CompositeName().add(absolute), new String[] {type})
                        .get(type));
            } finally {
                context.close();
            }
        } catch (NameNotFoundException e) {
            return List.of();
        } catch (NoInitialContextException e) {
            throw new IOException("this Java runtime cannot query DNS servers: the module jdk.naming.dns is missing");
        } catch (NamingException e) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "lookup of %s %s at %s failed: %s",
                    type,
                    name,
                    named ? url : "the system's name servers",
                    reason(e)));
        }
    }

    private static List<String> texts(@Nullable Attribute attribute) throws NamingException {
        var texts = new ArrayList<String>();
        for (int i = 0; attribute != null && i < attribute.size(); i++) {
            texts.add(attribute.get(i).toString());
        }
        return texts;
    }

    private static String reason(NamingException e) {
        var root = e.getRootCause();
        return e.getMessage() + (root == null ? "" : ": " + root);
    }

    @SuppressWarnings("JdkObsolete") // what JNDI takes
    private Hashtable<String, String> environment() {
        var environment = new Hashtable<String, String>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, url);
        environment.put("com.sun.jndi.dns.timeout.initial", FIRST_TIMEOUT_MILLIS);
        environment.put("com.sun.jndi.dns.timeout.retries", TRIES);
        return environment;
    }
}
