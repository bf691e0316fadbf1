// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;

/**
 * The names that a CA may certify. They limit alternative names only, never the subject.
 *
 * <p>The matching rules follow Go's {@code crypto/x509}.
 */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
final class NameConstraints {
    private static final Pattern MAILBOX = Pattern.compile(
            "(?:\"(?:[^\"\\\\]|\\\\.)*+\"|(?!\\.)(?:[\\w!#$%&'*+/=?^`{|}~-]|\\\\.|\\.(?![.@]))++)@(.*)");

    private final Subtrees permitted = new Subtrees();
    private final Subtrees excluded = new Subtrees();
    private boolean understood = true;

    private static final class Subtrees {
        final List<String> hosts = new ArrayList<>();
        final List<String> emails = new ArrayList<>();
        final List<String> uriHosts = new ArrayList<>();
        /** Each is an address followed by its mask. */
        final List<byte[]> networks = new ArrayList<>();
    }

    NameConstraints(List<ASN1Encodable> fields) throws IOException {
        int subtrees = 0;
        int previous = -1;
        for (var field : fields) {
            Der.require(Der.tag(field) > previous && Der.tag(field) <= 1, "it has an unknown field");
            previous = Der.tag(field);
            for (var subtree : Der.taggedList(field)) {
                read(Der.list(subtree).get(0), previous == 0 ? permitted : excluded);
                subtrees++;
            }
        }
        Der.require(subtrees > 0, "it has no constraints");
    }

    private void read(ASN1Encodable name, Subtrees into) throws IOException {
        switch (Der.tag(name)) {
            case AlternativeNames.HOST -> into.hosts.add(domain(Der.taggedText(name)));
            case AlternativeNames.EMAIL -> {
                var text = Der.taggedText(name);
                into.emails.add(text.contains("@") ? mailbox(text) : domain(text));
            }
            case AlternativeNames.URI -> {
                var text = Der.taggedText(name);
                Der.require(IpAddresses.parse(text) == null, "a constraint for URIs is an IP address");
                into.uriHosts.add(domain(text));
            }
            case AlternativeNames.ADDRESS -> {
                var network = Der.taggedBytes(name);
                Der.require(network.length == 8 || network.length == 32, "a network has a wrong length");
                int size = network.length / 2;
                var mask = new BigInteger(1, network, size, size);
                Der.require(
                        mask.signum() == 0 || mask.bitCount() + mask.getLowestSetBit() == size * Byte.SIZE,
                        "the mask of a network has gaps");
                into.networks.add(network);
            }
            default -> understood = false;
        }
    }

    private static String domain(String constraint) throws IOException {
        Der.require(
                !constraint.equals(".")
                        && AlternativeNames.isDomain(constraint.startsWith(".") ? constraint.substring(1) : constraint),
                "\"" + constraint + "\" is not a domain");
        return AlternativeNames.lowerCase(constraint);
    }

    /** Returns the address with its domain in lower case. */
    private static String mailbox(String text) throws IOException {
        var parts = MAILBOX.matcher(text);
        Der.require(
                parts.matches() && AlternativeNames.isDomain(parts.group(1)),
                "\"" + text + "\" is not an email address");
        var local = text.substring(0, parts.start(1) - 1).replaceAll("\\\\(.)|\"", "$1");
        return local + "@" + AlternativeNames.lowerCase(parts.group(1));
    }

    /** Returns whether all constraints are for kinds of names that are checked. */
    boolean isUnderstood() {
        return understood;
    }

    /** Checks the names of a certificate below the CA. */
    void check(AlternativeNames names) throws IOException {
        if (Stream.of(permitted, excluded)
                .flatMap(side -> Stream.<List<?>>of(side.hosts, side.emails, side.uriHosts, side.networks))
                .allMatch(List::isEmpty)) {
            return;
        }
        for (var buffer : names.addresses()) {
            var address = buffer.array();
            Predicate<byte[]> contains = network -> contains(network, address);
            check(IpAddresses.text(address), permitted.networks, contains, excluded.networks, contains);
        }
        for (var host : names.hosts()) {
            Der.require(AlternativeNames.isDomain(host), "\"" + host + "\" is not a domain");
            checkDomain(AlternativeNames.lowerCase(host), permitted.hosts, excluded.hosts);
        }
        for (var hostAndPort : names.uriHosts()) {
            var host = AlternativeNames.lowerCase(hostAndPort.replaceFirst(":\\d*$", ""));
            Der.require(!hostAndPort.isEmpty() && IpAddresses.parse(host) == null, "a URI has no host name");
            checkDomain(host, permitted.uriHosts, excluded.uriHosts);
        }
        for (var email : names.emails()) {
            var mailbox = mailbox(email);
            var domain = mailbox.substring(mailbox.lastIndexOf('@') + 1);
            Predicate<String> covers = known -> known.contains("@") ? known.equals(mailbox) : covers(known, domain);
            check(mailbox, permitted.emails, covers, excluded.emails, covers);
        }
    }

    /** A wildcard is permitted if all its names are, and excluded if one of them is. */
    private static void checkDomain(String name, List<String> permitted, List<String> excluded) throws IOException {
        check(
                name,
                permitted,
                known -> covers(known, name),
                excluded,
                known -> covers(known, name)
                        || (name.startsWith("*")
                                && name.contains(".")
                                && parent(known).equals(parent(name))));
    }

    private static <T> void check(
            String name, List<T> permitted, Predicate<T> permits, List<T> excluded, Predicate<T> excludes)
            throws IOException {
        Der.require(permitted.isEmpty() || permitted.stream().anyMatch(permits), "\"" + name + "\" is not permitted");
        Der.require(excluded.stream().noneMatch(excludes), "\"" + name + "\" is excluded");
    }

    private static String parent(String name) {
        return name.contains(".") ? name.substring(name.indexOf('.')) : "";
    }

    /** A constraint covers its subdomains, and itself unless it begins with a dot. */
    private static boolean covers(String constraint, String name) {
        return constraint.isEmpty()
                || name.equals(constraint)
                || name.endsWith(constraint.startsWith(".") ? constraint : "." + constraint);
    }

    private static boolean contains(byte[] network, byte[] address) {
        boolean inside = network.length == 2 * address.length;
        for (int i = 0; inside && i < address.length; i++) {
            inside = ((network[i] ^ address[i]) & network[address.length + i]) == 0;
        }
        return inside;
    }
}
