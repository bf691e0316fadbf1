// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1TaggedObject;

/**
 * The certificate policies of one certificate, and their rules for a chain (RFC 5280, section 6.1). Any policy is
 * enough, if a CA requires one.
 */
final class Policies {
    private static final String ANY = "2.5.29.32.0";

    private final Set<String> asserted = new HashSet<>();
    private final Map<String, List<String>> mappings = new HashMap<>();

    /** After how many more certificates a policy is required, mappings are ignored, and "any policy" does not count. */
    private int requiredAfter = CertificateExtensions.UNLIMITED;

    private int noMappingAfter = CertificateExtensions.UNLIMITED;
    private int noAnyAfter = CertificateExtensions.UNLIMITED;

    void readAsserted(List<ASN1Encodable> policies) throws IOException {
        for (var policy : policies) {
            Der.require(asserted.add(Der.oid(Der.list(policy).get(0))), "it has a policy twice");
        }
    }

    void readMappings(List<ASN1Encodable> pairs) {
        for (var pair : pairs) {
            mappings.computeIfAbsent(Der.oid(Der.list(pair).get(0)), from -> new ArrayList<>())
                    .add(Der.oid(Der.list(pair).get(1)));
        }
    }

    void readConstraints(List<ASN1Encodable> fields) {
        for (var field : fields) {
            if (Der.tag(field) == 0) {
                requiredAfter = count(ASN1Integer.getInstance((ASN1TaggedObject) field, false));
            } else if (Der.tag(field) == 1) {
                noMappingAfter = count(ASN1Integer.getInstance((ASN1TaggedObject) field, false));
            }
        }
    }

    void readInhibitAny(ASN1Encodable value) {
        noAnyAfter = count(ASN1Integer.getInstance(value));
    }

    private static int count(ASN1Integer number) {
        long value = number.longValueExact();
        return value < 0 || value > CertificateExtensions.UNLIMITED ? CertificateExtensions.UNLIMITED : (int) value;
    }

    /**
     * Returns whether a chain keeps its policies. Those of the trusted certificate, which is the last one, do not
     * count. The tree of the RFC is reduced to the policies that its lowest level expects, because it only matters
     * whether there are any.
     */
    static boolean allow(List<Certificate> chain) {
        Set<String> expected = Set.of(ANY);
        int untilRequired = chain.size();
        int untilNoMapping = chain.size();
        int untilNoAny = chain.size();
        for (int i = chain.size() - 2; i >= 0; i--) {
            var own = chain.get(i).extensions().policies();
            boolean renewal = i > 0 && chain.get(i).issuer().equals(chain.get(i).subject());
            var valid = own.validBelow(expected, untilNoAny > 0 || renewal);
            if (i == 0) {
                return !valid.isEmpty() || (untilRequired > 1 && own.requiredAfter > 0);
            }
            if (untilNoMapping > 0 && !expected.isEmpty() && !own.asserted.isEmpty() && own.mapsAny()) {
                return false;
            }
            expected = own.mapped(valid, untilNoMapping > 0);
            int step = renewal ? 0 : 1;
            untilRequired = Math.min(untilRequired - step, own.requiredAfter);
            untilNoMapping = Math.min(untilNoMapping - step, own.noMappingAfter);
            untilNoAny = Math.min(untilNoAny - step, own.noAnyAfter);
        }
        return true;
    }

    private Set<String> validBelow(Set<String> expected, boolean anyCounts) {
        var valid = new HashSet<>(asserted);
        valid.remove(ANY);
        if (!expected.contains(ANY)) {
            valid.retainAll(expected);
        }
        if (anyCounts && asserted.contains(ANY)) {
            valid.addAll(expected);
        }
        return valid;
    }

    private boolean mapsAny() {
        return mappings.containsKey(ANY) || mappings.values().stream().anyMatch(to -> to.contains(ANY));
    }

    private Set<String> mapped(Set<String> valid, boolean mappingsCount) {
        var expected = new HashSet<>(valid);
        expected.removeAll(mappings.keySet());
        mappings.forEach((from, to) -> {
            if (mappingsCount && (valid.contains(from) || valid.contains(ANY))) {
                expected.addAll(to);
            }
        });
        return expected;
    }
}
