// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a valid chain from a certificate to a trusted one, by Go's rules. Unlike in the JDK, the validity, the
 * purposes and the constraints of the trusted certificate count too, and the key usage of the first certificate does
 * not. One object serves one search.
 *
 * <p>The rules, the limit on signatures and several messages follow Go's {@code crypto/x509}.
 */
final class ChainSearch {
    static final String SERVER = "1.3.6.1.5.5.7.3.1";
    static final String CLIENT = "1.3.6.1.5.5.7.3.2";

    /** Limits the work that the other side can cause. */
    private static final int SIGNATURES_MAX = 100;

    private final CertificatePool trusted;
    private final CertificatePool sent;
    private final String purpose;
    private final Instant now;
    private int signatures;

    /** Why the first rejected issuer, and the first complete chain, were rejected. */
    private String issuerProblem = "";

    private String chainProblem = "";

    /** Why the last issuer with a valid signature was rejected. */
    private @Nullable CertificateRejectedException unfitIssuer;

    private ChainSearch(CertificatePool trusted, CertificatePool sent, String purpose, Instant now) {
        this.trusted = trusted;
        this.sent = sent;
        this.purpose = purpose;
        this.now = now;
    }

    /**
     * Verifies the first of the certificates; the others may be its issuers, in any order.
     *
     * @param purpose {@link #SERVER} or {@link #CLIENT}
     */
    static void verify(List<Certificate> sent, CertificatePool trusted, String purpose, Instant now)
            throws CertificateRejectedException {
        new ChainSearch(trusted, new CertificatePool(sent.subList(1, sent.size())), purpose, now).verify(sent.get(0));
    }

    private void verify(Certificate first) throws CertificateRejectedException {
        checkAlone(first);
        var chain = new ArrayList<>(List.of(first));
        if (trusted.contains(first) ? isValid(chain) : canComplete(chain)) {
            return;
        }
        if (!chainProblem.isEmpty()) {
            throw CertificateRejectedException.unverified(chainProblem);
        }
        if (signatures > SIGNATURES_MAX) {
            throw CertificateRejectedException.unverified("too many certificates could be issuers");
        }
        if (unfitIssuer != null) {
            throw unfitIssuer;
        }
        throw CertificateRejectedException.unverified(
                CertificateRejectedException.Alert.UNKNOWN_CA,
                "certificate signed by unknown authority" + issuerProblem);
    }

    private void checkAlone(Certificate certificate) throws CertificateRejectedException {
        var unknown = certificate.extensions().unknownCritical();
        if (!unknown.isEmpty()) {
            throw CertificateRejectedException.unverified("unhandled critical extension " + unknown.get(0));
        }
        if (now.isBefore(certificate.notBefore()) || now.isAfter(certificate.notAfter())) {
            throw CertificateRejectedException.unverified(
                    CertificateRejectedException.Alert.CERTIFICATE_EXPIRED,
                    "certificate has expired or is not yet valid: \""
                            + certificate.subject().commonName() + "\" is valid from " + certificate.notBefore()
                            + " to " + certificate.notAfter());
        }
    }

    private boolean canComplete(List<Certificate> chain) {
        var last = chain.getLast();
        for (var source : List.of(trusted, sent)) {
            boolean isTrusted = source.equals(trusted);
            for (var issuer : source.issuersOf(last)) {
                if (++signatures > SIGNATURES_MAX) {
                    return false;
                }
                if (chain.stream().noneMatch(known -> isSame(known, issuer)) && hasIssued(issuer, isTrusted, chain)) {
                    chain.add(issuer);
                    if (isTrusted ? isValid(chain) : canComplete(chain)) {
                        return true;
                    }
                    chain.removeLast();
                }
            }
        }
        return false;
    }

    private static boolean isSame(Certificate a, Certificate b) {
        return a.subject().equals(b.subject())
                && Objects.equals(a.key(), b.key())
                && a.names().equals(b.names());
    }

    private boolean hasIssued(Certificate issuer, boolean isTrusted, List<Certificate> chain) {
        var extensions = issuer.extensions();
        try {
            // The first two versions have no extensions, so they cannot say that they are CAs.
            Der.require(extensions.isAuthority() || issuer.version() < 3, "it is not a CA certificate");
            Der.require(extensions.allowsCertificateSignatures(), "its key usage lacks keyCertSign");
            chain.getLast().signature().verify(issuer.key());
            checkAlone(issuer);
            if (!isTrusted && !extensions.isAuthority()) {
                throw CertificateRejectedException.unverified("an intermediate CA certificate must be X.509 version 3");
            }
            if (chain.size() - 1 > extensions.pathLength()) {
                throw CertificateRejectedException.unverified("too many intermediates for path length constraint");
            }
            return true;
        } catch (CertificateRejectedException refusal) {
            unfitIssuer = refusal;
            return false;
        } catch (IOException | CertificateException e) {
            if (issuerProblem.isEmpty()) {
                issuerProblem = " (\"" + issuer.subject().commonName() + "\" was tried: " + e.getMessage() + ")";
            }
            return false;
        }
    }

    private boolean isValid(List<Certificate> chain) {
        try {
            Der.require(Policies.allow(chain), "no valid chains built: a required certificate policy is missing");
            Der.require(
                    chain.stream().allMatch(link -> link.extensions().allowsPurpose(purpose)),
                    "certificate specifies an incompatible key usage: it and all CA certificates in its chain"
                            + " must allow " + (purpose.equals(SERVER) ? "serverAuth" : "clientAuth"));
            checkNames(chain);
            return true;
        } catch (IOException e) {
            chainProblem = chainProblem.isEmpty() ? String.valueOf(e.getMessage()) : chainProblem;
            return false;
        }
    }

    private static void checkNames(List<Certificate> chain) throws IOException {
        for (int i = 1; i < chain.size(); i++) {
            var constraints = chain.get(i).extensions().constraints();
            for (int below = 0; constraints != null && below < i; below++) {
                try {
                    constraints.check(chain.get(below).names());
                } catch (IOException e) {
                    throw new IOException(
                            "a root or intermediate certificate is not authorized to sign for this name: "
                                    + e.getMessage(),
                            e);
                }
            }
        }
    }
}
