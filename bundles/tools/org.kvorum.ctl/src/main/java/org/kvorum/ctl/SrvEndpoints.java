// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.function.Consumer;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.kvorum.cli.CommandFailure;

/**
 * Finds endpoints by the SRV records of a domain: {@code _etcd-client._tcp} and, for TLS,
 * {@code _etcd-client-ssl._tcp}.
 */
public final class SrvEndpoints {
    private final String domain;
    private final String suffix;

    /**
     * An endpoint with the fields of its record.
     *
     * @param url with {@code http} or {@code https}, and a port
     */
    public record Found(String url, int priority, int weight) {}

    /**
     * Creates a search.
     *
     * @param name the suffix of the service names; may be empty
     */
    public SrvEndpoints(String domain, String name) {
        this.domain = domain;
        this.suffix = name.isEmpty() ? "" : "-" + name;
    }

    /**
     * Returns the URLs of the endpoints. Those without TLS are included if {@code insecure}, and otherwise reported on
     * {@code errors}.
     */
    List<String> find(boolean insecure, OutputStream errors) {
        return find(insecure, ignored -> tell(errors, "ignored " + ignored + ", which is without TLS\n")).stream()
                .map(Found::url)
                .toList();
    }

    /**
     * Returns the endpoints.
     *
     * @param insecure whether to include endpoints without TLS
     * @param ignored receives the URLs of the others
     * @throws CommandFailure if there are no records
     */
    public List<Found> find(boolean insecure, Consumer<String> ignored) {
        List<Found> found = new ArrayList<>();
        String failure = look("etcd-client-ssl", "https://", found);
        List<Found> plain = new ArrayList<>();
        failure += look("etcd-client", "http://", plain);
        if (found.isEmpty() && plain.isEmpty()) {
            throw new CommandFailure(CommandFailure.ERROR, "no endpoints in the SRV records of " + domain + failure);
        }
        if (insecure) {
            found.addAll(plain);
        } else {
            plain.forEach(endpoint -> ignored.accept(endpoint.url()));
        }
        return found;
    }

    private static void tell(OutputStream errors, String text) {
        try {
            errors.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new CommandFailure(CommandFailure.IO, "cannot write: " + failure.getMessage());
        }
    }

    /** Adds the endpoints of a service; returns the reason if there are none, otherwise an empty text. */
    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // JNDI is used for DNS only, and its API demands a Hashtable
    private String look(String service, String scheme, List<Found> found) {
        var environment = new Hashtable<String, String>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        try {
            var context = new InitialDirContext(environment);
            Attribute records = context.getAttributes("_" + service + suffix + "._tcp." + domain, new String[] {"SRV"})
                    .get("SRV");
            if (records == null) {
                return "; " + service + ": no records";
            }
            NamingEnumeration<?> all = records.getAll();
            while (all.hasMore()) {
                // priority, weight, port, host
                String[] fields = String.valueOf(all.next()).split(" ", 4);
                String host = fields[3].endsWith(".") ? fields[3].substring(0, fields[3].length() - 1) : fields[3];
                found.add(new Found(
                        scheme + host + ":" + fields[2], Integer.parseInt(fields[0]), Integer.parseInt(fields[1])));
            }
            return "";
        } catch (NamingException failure) {
            return "; " + service + ": " + failure.getMessage();
        }
    }
}
