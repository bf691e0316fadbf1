// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.jspecify.annotations.Nullable;

/**
 * The extensions of a certificate that Go knows. Each must be well-formed, also if it is not critical. Only the
 * constructor changes the fields.
 */
final class CertificateExtensions {
    /** A limit that is not set. */
    static final int UNLIMITED = Integer.MAX_VALUE;

    private static final String ANY_PURPOSE = "2.5.29.37.0";
    private static final int DIGITAL_SIGNATURE = 0x80;
    private static final int CERTIFICATE_SIGNATURE = 0x04;
    private static final int KNOWN_USAGES = 0x80ff;

    private final Set<String> seen = new HashSet<>();
    private final List<String> unknownCritical = new ArrayList<>();
    private final Set<String> purposes = new HashSet<>();
    private final Policies policies = new Policies();
    private AlternativeNames names = AlternativeNames.NONE;
    private @Nullable NameConstraints constraints;
    private @Nullable Boolean authority;
    private int pathLength = UNLIMITED;
    private @Nullable Integer usage;
    private byte[] keyId = {};
    private byte[] issuerKeyId = {};

    CertificateExtensions(List<ASN1Encodable> extensions) throws IOException {
        for (var extension : extensions) {
            var fields = Der.list(extension);
            var oid = Der.oid(fields.get(0));
            Der.require(seen.add(oid), "it has the extension " + oid + " twice");
            boolean flagged = fields.get(1) instanceof ASN1Boolean;
            boolean critical = flagged && isTrue(fields.get(1));
            var value = ASN1OctetString.getInstance(fields.get(flagged ? 2 : 1)).getOctets();
            try {
                if (!read(oid, critical, value) && critical) {
                    unknownCritical.add(oid);
                }
            } catch (IOException | RuntimeException e) {
                throw new IOException("extension " + oid + ": " + e.getMessage(), e);
            }
        }
    }

    private static boolean isTrue(ASN1Encodable flag) throws IOException {
        int value = Der.bytes(flag)[2];
        Der.require(value == 0 || value == -1, "a boolean is not valid DER");
        return value != 0;
    }

    /** Reads an extension, and returns whether all of it is understood. */
    private boolean read(String oid, boolean critical, byte[] value) throws IOException {
        switch (oid) {
            case "2.5.29.14" -> {
                Der.require(!critical, "the subject key identifier must not be critical");
                keyId = ASN1OctetString.getInstance(Der.first(value)).getOctets();
            }
            case "2.5.29.15" ->
                usage = ASN1BitString.getInstance(Der.first(value)).intValue() & KNOWN_USAGES;
            case "2.5.29.17" -> {
                names = AlternativeNames.read(list(value));
                return !names.equals(AlternativeNames.NONE);
            }
            case "2.5.29.19" -> readBasicConstraints(list(value));
            case "2.5.29.30" -> {
                constraints = new NameConstraints(list(value));
                return constraints.isUnderstood();
            }
            case "2.5.29.31" -> checkDistributionPoints(list(value));
            case "2.5.29.32" -> policies.readAsserted(list(value));
            case "2.5.29.33" -> policies.readMappings(list(value));
            case "2.5.29.35" -> {
                Der.require(!critical, "the authority key identifier must not be critical");
                var fields = list(value);
                if (!fields.isEmpty() && Der.tag(fields.get(0)) == 0) {
                    issuerKeyId = Der.taggedBytes(fields.get(0));
                }
            }
            case "2.5.29.36" -> policies.readConstraints(list(value));
            case "2.5.29.37" -> list(value).forEach(purpose -> purposes.add(Der.oid(purpose)));
            case "2.5.29.54" -> policies.readInhibitAny(Der.first(value));
            case "1.3.6.1.5.5.7.1.1" -> {
                Der.require(!critical, "the authority information access extension must not be critical");
                for (var access : list(value)) {
                    Der.require(Der.list(access).get(0) instanceof ASN1ObjectIdentifier, "it names no method");
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static List<ASN1Encodable> list(byte[] value) throws IOException {
        return Der.list(Der.first(value));
    }

    private void readBasicConstraints(List<ASN1Encodable> fields) throws IOException {
        int next = !fields.isEmpty() && fields.get(0) instanceof ASN1Boolean ? 1 : 0;
        authority = next == 1 && isTrue(fields.get(0));
        if (fields.size() > next && fields.get(next) instanceof ASN1Integer length) {
            Der.require(length.longValueExact() >= 0, "the path length is negative");
            pathLength = (int) Math.min(length.longValueExact(), UNLIMITED);
        }
    }

    private static void checkDistributionPoints(List<ASN1Encodable> points) throws IOException {
        for (var point : points) {
            var fields = Der.list(point);
            Der.require(
                    fields.isEmpty()
                            || Der.tag(fields.get(0)) != 0
                            || Der.tag(Der.taggedList(fields.get(0)).get(0)) == 0,
                    "a distribution point has no full name");
        }
    }

    List<String> unknownCritical() {
        return unknownCritical;
    }

    AlternativeNames names() {
        return names;
    }

    @Nullable
    NameConstraints constraints() {
        return constraints;
    }

    Policies policies() {
        return policies;
    }

    boolean isAuthority() {
        return authority != null && authority;
    }

    /** Returns how many CAs may be between this one and a certificate. */
    int pathLength() {
        return pathLength;
    }

    boolean allowsCertificateSignatures() {
        return usage == null || usage == 0 || (usage & CERTIFICATE_SIGNATURE) != 0;
    }

    boolean allowsHandshakeSignatures() {
        return usage == null || (usage & DIGITAL_SIGNATURE) != 0;
    }

    boolean allowsPurpose(String oid) {
        return purposes.isEmpty() || purposes.contains(oid) || purposes.contains(ANY_PURPOSE);
    }

    /**
     * Returns whether the key identifiers suggest that a certificate has issued this one. They only decide which one is
     * tried first.
     */
    boolean pointsTo(CertificateExtensions issuer) {
        return Arrays.equals(issuerKeyId, issuer.keyId);
    }
}
