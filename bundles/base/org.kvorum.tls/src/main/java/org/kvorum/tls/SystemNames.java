// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.InitialDirContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** DNS of the system. A failed query has no results, and the caller rejects the certificate. */
final class SystemNames {
    private static final Logger LOG = LoggerFactory.getLogger(SystemNames.class);
    private static final Path HOSTS = Path.of("/etc/hosts");

    private SystemNames() {}

    static List<InetAddress> addressesOf(String host) {
        // The JDK would take an empty name and numbers such as 127.1 for addresses.
        if (host.matches("[0-9.]*") && IpAddresses.parse(host) == null) {
            return List.of();
        }
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return failed(host, e);
        }
    }

    /**
     * Returns all names of an address. The JDK knows only one, and only if it resolves back to the address; later
     * sources are queried only if they are needed.
     */
    static Stream<String> namesOf(InetAddress address) {
        return Stream.<Supplier<List<String>>>of(
                        () -> Stream.of(address.getCanonicalHostName())
                                .filter(name -> !name.equals(address.getHostAddress()))
                                .toList(),
                        () -> {
                            var local = inHostsFile(address);
                            return local.isEmpty() ? pointers(address) : local;
                        })
                .flatMap(source -> source.get().stream());
    }

    private static List<String> inHostsFile(InetAddress address) {
        try {
            return Files.readAllLines(HOSTS, StandardCharsets.ISO_8859_1).stream()
                    .map(line -> line.replaceFirst("#.*", "").strip().split("\\s+", -1))
                    .filter(words -> address.equals(IpAddresses.parse(words[0])))
                    .flatMap(words -> Stream.of(words).skip(1))
                    .toList();
        } catch (IOException e) {
            return failed(HOSTS.toString(), e);
        }
    }

    @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // the interface needs a Hashtable; the query is made of digits
    private static List<String> pointers(InetAddress address) {
        var bytes = address.getAddress();
        var query = new StringBuilder(bytes.length == 4 ? "in-addr.arpa." : "ip6.arpa.");
        for (byte part : bytes) {
            query.insert(
                    0,
                    bytes.length == 4
                            ? (part & 0xff) + "."
                            : Integer.toHexString(part & 0xf) + "." + Integer.toHexString((part >> 4) & 0xf) + ".");
        }
        try {
            var servers = new InitialDirContext(new Hashtable<>(Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    "dns:",
                    "com.sun.jndi.dns.timeout.retries",
                    "2")));
            try {
                var records = servers.getAttributes(query.toString(), new String[] {"PTR"})
                        .get("PTR");
                return records == null
                        ? List.of()
                        : Collections.list(records.getAll()).stream()
                                .map(String::valueOf)
                                .toList();
            } finally {
                servers.close();
            }
        } catch (NamingException e) {
            return failed(query.toString(), e);
        }
    }

    private static <T> List<T> failed(String query, Exception e) {
        LOG.atDebug().addKeyValue("query", query).addKeyValue("error", e).log("failed to resolve a host name");
        return List.of();
    }
}
