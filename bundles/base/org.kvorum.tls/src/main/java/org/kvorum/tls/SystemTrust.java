// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The CAs for a library that uses the JDK's TLS. The runtime of the Debian package has a trust store of its own, to
 * which {@code update-ca-certificates} adds nothing.
 */
public final class SystemTrust {
    private SystemTrust() {}

    /**
     * Returns trust managers for the CAs of the JDK and of the operating system. If an operator has chosen a trust
     * store with {@code javax.net.ssl.trustStore}, only that one counts.
     *
     * @param variables the environment, in which {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR} name other locations
     */
    public static TrustManager[] managers(Map<String, String> variables) throws IOException {
        try {
            var ofJdk = trusting(null);
            if (System.getProperty("javax.net.ssl.trustStore") != null) {
                return ofJdk;
            }
            var all = new ArrayList<X509Certificate>(List.of(((X509TrustManager) ofJdk[0]).getAcceptedIssuers()));
            all.addAll(List.of(CertificatePool.ofSystem(variables).forRuntime()));
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (var certificate : all) {
                store.setCertificateEntry(Integer.toString(store.size()), certificate);
            }
            return trusting(store);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read the trusted CA certificates: " + e.getMessage(), e);
        }
    }

    private static TrustManager[] trusting(@Nullable KeyStore store) throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
