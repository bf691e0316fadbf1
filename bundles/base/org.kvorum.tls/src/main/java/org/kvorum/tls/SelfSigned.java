// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes certificates for servers that were not given any. They encrypt, but do not authenticate: clients cannot verify
 * them.
 */
public final class SelfSigned {
    private static final Logger LOG = LoggerFactory.getLogger(SelfSigned.class);
    private static final long DAYS_PER_YEAR = 365;
    private static final int SERIAL_BYTES = 16;

    /** ECDSA with SHA-512. */
    private static final AlgorithmIdentifier SIGNATURE =
            new AlgorithmIdentifier(new ASN1ObjectIdentifier("1.2.840.10045.4.3.4"));

    private SelfSigned() {}

    /**
     * Returns the certificate and the key in a directory. Makes them if one of them is missing.
     *
     * @param directory the directory for {@code cert.pem} and {@code key.pem}; created if it is missing
     * @param hosts the host names and IP addresses of the server, without ports
     * @param years how long a new certificate is valid
     * @throws IOException if the files cannot be written
     */
    public static TlsFiles in(Path directory, List<String> hosts, long years, InstantSource clock) throws IOException {
        var certificate = directory.resolve("cert.pem").toAbsolutePath();
        var key = directory.resolve("key.pem").toAbsolutePath();
        if (!Files.exists(certificate) || !Files.exists(key)) {
            if (years <= 0) {
                throw new IOException("selfSignedCertValidity is invalid,it should be greater than 0");
            }
            Files.createDirectories(directory);
            try {
                var pair = newKey();
                write(key, "PRIVATE KEY", pair.getPrivate().getEncoded());
                write(certificate, "CERTIFICATE", certificate(pair, hosts, years, clock));
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot generate a self-signed certificate: " + e.getMessage(), e);
            }
        }
        return new TlsFiles(certificate.toString(), key.toString(), "", "");
    }

    private static KeyPair newKey() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp521r1"));
        return generator.generateKeyPair();
    }

    private static byte[] certificate(KeyPair pair, List<String> hosts, long years, InstantSource clock)
            throws IOException, GeneralSecurityException {
        var from = clock.instant();
        var end = from.plus(Duration.ofDays(Math.multiplyExact(DAYS_PER_YEAR, years)));
        LOG.atWarn()
                .addKeyValue("certificate-validity-bound-not-after", end)
                .log("automatically generate certificates");
        // The key is random, so its hash is, too.
        var hash = MessageDigest.getInstance("SHA-256").digest(pair.getPublic().getEncoded());
        var name = new X500Name("O=etcd");
        var content = new V3TBSCertificateGenerator();
        content.setSerialNumber(new ASN1Integer(new BigInteger(1, hash, 0, SERIAL_BYTES)));
        content.setSignature(SIGNATURE);
        content.setIssuer(name);
        content.setSubject(name);
        content.setStartDate(new Time(Date.from(from)));
        content.setEndDate(new Time(Date.from(end)));
        content.setSubjectPublicKeyInfo(
                SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()));
        content.setExtensions(extensions(hosts));
        var certificate = content.generateTBSCertificate();
        var signer = Signature.getInstance("SHA512withECDSA");
        signer.initSign(pair.getPrivate());
        signer.update(certificate.getEncoded());
        return new DERSequence(new ASN1Encodable[] {certificate, SIGNATURE, new DERBitString(signer.sign())})
                .getEncoded();
    }

    private static Extensions extensions(List<String> hosts) throws IOException {
        var extensions = new ExtensionsGenerator();
        extensions.addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment));
        extensions.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
        }));
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        var names = hosts.stream()
                // The zone of an address is not part of a certificate.
                .map(host -> host.replaceFirst("%.*", ""))
                .filter(host -> !host.isEmpty())
                .distinct()
                .map(host -> new GeneralName(
                        IpAddresses.parse(host) != null ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new);
        if (names.length > 0) {
            extensions.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
        return extensions.generate();
    }

    /** Writes a file that only the owner can read. It appears complete or not at all. */
    private static void write(Path file, String label, byte[] content) throws IOException {
        var encoded = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        var text = "-----BEGIN " + label + "-----\n" + encoded + "\n-----END " + label + "-----\n";
        var temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.write(
                temporary,
                text.getBytes(StandardCharsets.US_ASCII),
                StandardOpenOption.CREATE,
                LinkOption.NOFOLLOW_LINKS);
        Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
