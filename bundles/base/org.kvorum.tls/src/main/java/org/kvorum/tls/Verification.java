// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Verifies the certificates of the other side: first as the runtime does, then against the revocation lists, and then by the configured check. */
final class Verification extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager standard;
    private final Revocations revocations;
    private final CertificateCheck check;

    private Verification(X509ExtendedTrustManager standard, Revocations revocations, CertificateCheck check) {
        this.standard = standard;
        this.revocations = revocations;
        this.check = check;
    }

    static Verification of(TlsFiles files, FileContents contents, CertificateCheck check)
            throws IOException, GeneralSecurityException {
        List<X509Certificate> authorities =
                files.authorities().isEmpty() ? List.of() : Pem.certificates(contents.of(files.authorities()));
        var lists = Pem.revocations(contents.of(files.revocations()));
        if (lists.isEmpty() && !files.revocations().isEmpty()) {
            throw new CRLException("no revocation list in " + files.revocations());
        }
        return new Verification(standard(authorities), new Revocations(lists, authorities), check);
    }

    private static X509ExtendedTrustManager standard(List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store(authorities));
        return Arrays.stream(factory.getTrustManagers())
                .filter(X509ExtendedTrustManager.class::isInstance)
                .map(X509ExtendedTrustManager.class::cast)
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("the runtime cannot verify X.509 certificates"));
    }

    /** Returns null for the authorities of the runtime. */
    private static @Nullable KeyStore store(List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        if (authorities.isEmpty()) {
            return null;
        }
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry(String.valueOf(i), authorities.get(i));
        }
        return store;
    }

    /** Checks the name of a server as Go does. The runtime refuses every name with an underscore, and accepts the common name. */
    private static void checkName(X509Certificate certificate, @Nullable String asked) throws CertificateException {
        // gRPC leaves the port on a host with an underscore.
        var host = asked == null ? "" : asked.replaceFirst("^([^:]+):\\d+$", "$1");
        if (!CertificateNames.isValidFor(certificate, host)) {
            var names = new ArrayList<>(CertificateNames.dnsNames(certificate));
            names.addAll(CertificateNames.ipAddresses(certificate));
            throw new CertificateException("tls: failed to verify certificate: x509: certificate is "
                    + (names.isEmpty()
                            ? "not valid for any names, but wanted to match "
                            : "valid for " + String.join(", ", names) + ", not ")
                    + host);
        }
    }

    private void checkFurther(X509Certificate[] chain, @Nullable String address) throws CertificateException {
        revocations.check(chain);
        check.check(chain[0], address == null ? "" : address);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        standard.checkClientTrusted(chain, kind, engine);
        checkFurther(chain, engine.getPeerHost());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        standard.checkServerTrusted(chain, kind);
        checkName(chain[0], engine.getPeerHost());
        checkFurther(chain, engine.getPeerHost());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        standard.checkClientTrusted(chain, kind, socket);
        checkFurther(chain, socket.getInetAddress().getHostAddress());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        standard.checkServerTrusted(chain, kind);
        checkName(chain[0], ((SSLSocket) socket).getHandshakeSession().getPeerHost());
        checkFurther(chain, socket.getInetAddress().getHostAddress());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        standard.checkClientTrusted(chain, kind);
        checkFurther(chain, "");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        standard.checkServerTrusted(chain, kind);
        checkFurther(chain, "");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return standard.getAcceptedIssuers();
    }
}
