// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** An authority that issues certificates for tests. All files are in one directory, in PEM format. */
public final class TestCertificates {
    private static final Duration DAY = Duration.ofDays(1);
    private static final String SIGNATURE = "SHA256withECDSA";

    private final Path directory;
    private final Issued self;
    private long serial = 1;

    private TestCertificates(Path directory, Issued self) {
        this.directory = directory;
        this.self = self;
    }

    /**
     * A certificate with its key.
     *
     * @param chain the certificate, followed by those of intermediate authorities
     */
    public record Issued(List<X509Certificate> chain, PrivateKey key, Path certificateFile, Path keyFile) {
        /** Returns the certificate. */
        public X509Certificate certificate() {
            return chain.get(0);
        }
    }

    /** Creates an authority. Its certificate is in the file {@code NAME.pem}. */
    public static TestCertificates authority(Path directory, String name) {
        return authorityUntil(Instant.now().plus(DAY), directory, name);
    }

    /** Creates an authority with another end. */
    public static TestCertificates authorityUntil(Instant end, Path directory, String name) {
        var pair = newKey(256);
        var certificate = sign(name, pair, name, pair.getPrivate(), 1, end, true, List.of());
        return new TestCertificates(directory, store(directory, name, List.of(certificate), pair.getPrivate()));
    }

    /** Creates an intermediate authority, which this one has certified. */
    public TestCertificates intermediate(String name) {
        return new TestCertificates(
                directory, issue(name, newKey(256), Instant.now().plus(DAY), true, List.of()));
    }

    /** Returns the certificate of the authority. */
    public Issued self() {
        return self;
    }

    /** Returns sockets that trust this CA and present the certificate. They check no host name. */
    public SSLSocketFactory sockets(Issued own) throws IOException, GeneralSecurityException {
        var password = "unused".toCharArray();
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", own.key(), password, own.chain().toArray(X509Certificate[]::new));
        store.setCertificateEntry("ca", self().certificate());
        var keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, password);
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    /** Returns the file with the certificate of the authority. */
    public Path file() {
        return self.certificateFile();
    }

    /** Issues a certificate that is valid for a day. An existing one with the same name is replaced. */
    public Issued issue(String commonName, String... hosts) {
        return issueUntil(Instant.now().plus(DAY), commonName, hosts);
    }

    /** Issues a certificate with another end, which may have passed. */
    public Issued issueUntil(Instant end, String commonName, String... hosts) {
        return issue(commonName, newKey(256), end, false, List.of(hosts));
    }

    /** Issues a certificate with a P-521 key, as etcd creates for {@code --peer-auto-tls}. */
    public Issued issueP521(String commonName, String... hosts) {
        return issue(commonName, newKey(521), Instant.now().plus(DAY), false, List.of(hosts));
    }

    private Issued issue(String commonName, KeyPair pair, Instant end, boolean authority, List<String> hosts) {
        var issuer = commonName(self.certificate());
        var certificate = sign(commonName, pair, issuer, self.key(), ++serial, end, authority, hosts);
        var chain = new ArrayList<>(List.of(certificate));
        if (!issuer.equals(self.certificate().getIssuerX500Principal().getName().substring(3))) {
            chain.addAll(self.chain());
        }
        return store(directory, commonName, chain, pair.getPrivate());
    }

    /** Writes a list that revokes certificates. It ends at a time that may have passed. */
    public Path revoke(String file, Instant end, X509Certificate... revoked) {
        try {
            var list = new JcaX509v2CRLBuilder(self.certificate().getSubjectX500Principal(), Date.from(end.minus(DAY)));
            list.setNextUpdate(Date.from(end));
            for (var certificate : revoked) {
                list.addCRLEntry(certificate.getSerialNumber(), Date.from(end.minus(DAY)), 0);
            }
            var content = list.build(new JcaContentSignerBuilder(SIGNATURE).build(self.key()))
                    .getEncoded();
            return Files.writeString(directory.resolve(file), pem("X509 CRL", content));
        } catch (IOException | OperatorCreationException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a block of a PEM file. */
    public static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + label
                + "-----\n";
    }

    private static String commonName(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName().substring("CN=".length());
    }

    private static KeyPair newKey(int bits) {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static X509Certificate sign(
            String name,
            KeyPair pair,
            String issuer,
            PrivateKey issuerKey,
            long serial,
            Instant end,
            boolean authority,
            List<String> hosts) {
        try {
            var builder = new JcaX509v3CertificateBuilder(
                            new X500Principal("CN=" + issuer),
                            BigInteger.valueOf(serial),
                            // so that it is also valid by the fixed clocks of tests
                            Date.from(Instant.EPOCH),
                            Date.from(end),
                            new X500Principal("CN=" + name),
                            pair.getPublic())
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(authority));
            if (!hosts.isEmpty()) {
                var names = hosts.stream()
                        .map(host -> new GeneralName(
                                host.matches("[0-9.]+|.*:.*") ? GeneralName.iPAddress : GeneralName.dNSName, host));
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
            }
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(issuerKey)));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new AssertionError(e);
        }
    }

    private static Issued store(Path directory, String name, List<X509Certificate> chain, PrivateKey key) {
        try {
            var text = new StringBuilder();
            for (var certificate : chain) {
                text.append(pem("CERTIFICATE", certificate.getEncoded()));
            }
            return new Issued(
                    chain,
                    key,
                    Files.writeString(directory.resolve(name + ".pem"), text, StandardCharsets.US_ASCII),
                    Files.writeString(directory.resolve(name + ".key"), pem("PRIVATE KEY", key.getEncoded())));
        } catch (GeneralSecurityException | IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Writes several files into one, for example the certificates of two authorities. */
    public Path join(String file, Path... parts) {
        try {
            var text = new StringBuilder();
            for (var part : Stream.of(parts).toList()) {
                text.append(Files.readString(part));
            }
            return Files.writeString(directory.resolve(file), text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
