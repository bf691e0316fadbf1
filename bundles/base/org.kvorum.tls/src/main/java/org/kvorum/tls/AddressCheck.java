// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Accepts a certificate only from an address that it names: by the IP address, by a host name that resolves to the
 * address, or by a reverse lookup of the address. In the last case, an asterisk stands for any number of labels, as in
 * etcd. A certificate without such names is accepted from everywhere.
 */
public final class AddressCheck implements CertificateCheck {
    private final Function<String, List<InetAddress>> addressesOf;
    private final Function<InetAddress, Stream<String>> namesOf;

    /** Uses DNS of the system. */
    public AddressCheck() {
        this(SystemNames::addressesOf, SystemNames::namesOf);
    }

    AddressCheck(Function<String, List<InetAddress>> addressesOf, Function<InetAddress, Stream<String>> namesOf) {
        this.addressesOf = addressesOf;
        this.namesOf = namesOf;
    }

    @Override
    public void check(X509Certificate certificate, String address) throws CertificateException {
        var names = Certificate.of(certificate).names();
        boolean nameless = names.addresses().isEmpty() && names.hosts().isEmpty();
        var remote = IpAddresses.parse(address);
        if (nameless || (remote != null && (names.include(address) || isOneOf(names.hosts(), remote)))) {
            return;
        }
        // the messages of etcd
        throw new CertificateException(
                names.hosts().isEmpty()
                        ? "x509: certificate is valid for " + String.join(", ", names.addressStrings()) + ", not "
                                + address
                        : "tls: \"" + address + "\" does not match any of DNSNames [\""
                                + String.join("\" \"", names.hosts()) + "\"]");
    }

    private boolean isOneOf(List<String> hosts, InetAddress remote) {
        if (hosts.stream()
                .anyMatch(host ->
                        !host.startsWith("*.") && addressesOf.apply(host).contains(remote))) {
            return true;
        }
        return !hosts.isEmpty()
                && namesOf.apply(remote)
                        .map(name -> name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
                        .anyMatch(name -> hosts.stream()
                                .anyMatch(host ->
                                        host.startsWith("*.") ? name.endsWith(host.substring(1)) : name.equals(host)));
    }
}
