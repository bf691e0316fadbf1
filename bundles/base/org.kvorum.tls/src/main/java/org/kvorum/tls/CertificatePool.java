// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Certificates that may have issued others.
 *
 * <p>The locations of the system's CA certificates are those of Go's {@code crypto/x509}.
 */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
final class CertificatePool {
    /**
     * The locations of the CA certificates in Linux distributions. The first file that exists counts, and all
     * directories.
     */
    private static final String SYSTEM_FILES = "/etc/ssl/certs/ca-certificates.crt:/etc/pki/tls/certs/ca-bundle.crt"
            + ":/etc/ssl/ca-bundle.pem:/etc/pki/tls/cacert.pem:/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"
            + ":/etc/ssl/cert.pem";

    private static final String SYSTEM_DIRECTORIES = "/etc/ssl/certs:/etc/pki/tls/certs";

    private final Map<ByteBuffer, Certificate> all = new LinkedHashMap<>();

    CertificatePool(List<Certificate> certificates) {
        certificates.forEach(certificate -> all.putIfAbsent(certificate.encoded(), certificate));
    }

    /**
     * Reads the CAs of the operating system, where Go does. If it has none there, those of the JDK count.
     *
     * @param variables the environment, in which {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR} name other locations
     */
    static CertificatePool ofSystem(Map<String, String> variables) throws IOException, GeneralSecurityException {
        var file = variables.getOrDefault("SSL_CERT_FILE", "");
        var directories = variables.getOrDefault("SSL_CERT_DIR", "");
        var files = new ArrayList<Path>();
        (file.isEmpty() ? paths(SYSTEM_FILES) : Stream.of(Path.of(file)))
                .filter(Files::isReadable)
                .findFirst()
                .ifPresent(files::add);
        for (var directory :
                paths(directories.isEmpty() ? SYSTEM_DIRECTORIES : directories).toList()) {
            if (Files.isDirectory(directory) && Files.isReadable(directory)) {
                try (var entries = Files.list(directory)) {
                    entries.filter(Files::isReadable).forEach(files::add);
                }
            }
        }
        var encoded = new LinkedHashSet<ByteBuffer>();
        for (var path : files.stream().filter(Files::isRegularFile).toList()) {
            Pem.blocks(Files.readAllBytes(path)).stream()
                    .filter(block -> block.getType().equals("CERTIFICATE"))
                    .forEach(block -> encoded.add(ByteBuffer.wrap(block.getContent())));
        }
        if (encoded.isEmpty() && file.isEmpty() && directories.isEmpty()) {
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            for (var certificate : ((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()) {
                encoded.add(ByteBuffer.wrap(certificate.getEncoded()));
            }
        }
        var certificates = new ArrayList<Certificate>();
        for (var der : encoded) {
            try {
                certificates.add(Certificate.parse(der.array()));
            } catch (CertificateException malformed) {
                // As in Go, it is not trusted, and the others still are.
            }
        }
        return new CertificatePool(certificates);
    }

    private static Stream<Path> paths(String list) {
        return Stream.of(list.split(":", -1)).filter(name -> !name.isEmpty()).map(Path::of);
    }

    boolean contains(Certificate certificate) {
        return all.containsKey(certificate.encoded());
    }

    /** Returns those with the name of a certificate's issuer, the most likely ones first. */
    List<Certificate> issuersOf(Certificate certificate) {
        return all.values().stream()
                .filter(issuer -> issuer.subject().equals(certificate.issuer()))
                .sorted(Comparator.comparing(issuer -> !certificate.extensions().pointsTo(issuer.extensions())))
                .toList();
    }

    X509Certificate[] forRuntime() {
        return all.values().stream().map(Certificate::forRuntime).toArray(X509Certificate[]::new);
    }
}
