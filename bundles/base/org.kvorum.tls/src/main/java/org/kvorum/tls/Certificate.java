// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.jspecify.annotations.Nullable;

/**
 * A certificate as Go reads it. The JDK rejects some that Go accepts, such as those without a subject, and accepts some
 * that Go rejects, such as those with a negative serial number.
 *
 * @param encoded the whole certificate
 * @param version 1, 2 or 3
 * @param key its public key, or {@code null} if that is of an unknown kind
 */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
record Certificate(
        ByteBuffer encoded,
        int version,
        BigInteger serial,
        DistinguishedName issuer,
        DistinguishedName subject,
        Instant notBefore,
        Instant notAfter,
        @Nullable PublicKey key,
        CertificateExtensions extensions,
        CertificateSignature signature) {
    private static final Pattern TIME =
            Pattern.compile("(\\d{4})(\\d\\d)(\\d\\d)(\\d\\d)(\\d\\d)(\\d\\d)?(Z|[+-]\\d{4})");

    static Certificate of(X509Certificate certificate) throws CertificateException {
        return parse(certificate.getEncoded());
    }

    static Certificate parse(byte[] der) throws CertificateException {
        return Der.read("x509: malformed certificate", () -> read(der));
    }

    private static Certificate read(byte[] der) throws IOException, GeneralSecurityException {
        var whole = Der.first(der);
        Der.require(Der.bytes(whole).length == der.length, "it has trailing data");
        var parts = Der.list(whole);
        var fields = Der.list(parts.get(0));
        int version = 1;
        if (Der.tag(fields.get(0)) == 0) {
            version += ASN1Integer.getInstance((ASN1TaggedObject) fields.get(0), true)
                    .intValueExact();
            fields = fields.subList(1, fields.size());
        }
        Der.require(version >= 1 && version <= 3, "its version is unknown");
        var serial = ASN1Integer.getInstance(fields.get(0)).getValue();
        Der.require(serial.signum() >= 0, "negative serial number");
        Der.require(fields.get(1).equals(parts.get(1)), "it names two different signature algorithms");
        var validity = Der.list(fields.get(3));
        var extensions = fields.stream()
                .skip(6)
                .filter(field -> Der.tag(field) == 3)
                .findFirst()
                .map(field -> Der.list(((ASN1TaggedObject) field).getExplicitBaseObject()))
                .orElse(List.of());
        return new Certificate(
                ByteBuffer.wrap(der),
                version,
                serial,
                DistinguishedName.read(fields.get(2)),
                DistinguishedName.read(fields.get(4)),
                time(validity.get(0)),
                time(validity.get(1)),
                KeyConverter.publicKey(fields.get(5)),
                new CertificateExtensions(version == 3 ? extensions : List.of()),
                new CertificateSignature(parts));
    }

    /** Converts a time. The library would accept more forms, and load the JDK's calendars for it. */
    private static Instant time(ASN1Encodable value) throws IOException {
        boolean brief = value instanceof ASN1UTCTime;
        Der.require(brief || value instanceof ASN1GeneralizedTime, "its validity is not a time");
        var bytes = Der.bytes(value);
        var text = new String(bytes, 2, bytes.length - 2, StandardCharsets.ISO_8859_1);
        var time = TIME.matcher(brief ? (text.charAt(0) < '5' ? "20" : "19") + text : text);
        Der.require(time.matches() && (brief || time.group(6) != null), "a time is malformed");
        var n = new int[6];
        Arrays.setAll(n, i -> time.group(i + 1) == null ? 0 : Integer.parseInt(time.group(i + 1)));
        return LocalDateTime.of(n[0], n[1], n[2], n[3], n[4], n[5]).toInstant(ZoneOffset.of(time.group(7)));
    }

    AlternativeNames names() {
        return extensions.names();
    }

    /** Returns whether BoringSSL can use it in a handshake. Unlike Go, it insists on the key usage for signatures. */
    boolean suitsBoringSsl() {
        return KeyConverter.suitsBoringSsl(key) && extensions.allowsHandshakeSignatures();
    }

    /** Returns it as an object that the TLS providers can send. */
    X509Certificate forRuntime() {
        return new PlainCertificate(encoded.array(), this);
    }
}
