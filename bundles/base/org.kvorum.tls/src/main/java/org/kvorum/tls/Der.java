// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;

/**
 * Access to ASN.1 values that Bouncy Castle has parsed. A value of another form causes an unchecked exception, which
 * {@link #read} reports.
 */
final class Der {
    private Der() {}

    /** Reads something from ASN.1 values. */
    @FunctionalInterface
    interface Reader<T> {
        T read() throws IOException, GeneralSecurityException;
    }

    /** Runs a reader; the library reports malformed input by unchecked exceptions of many kinds. */
    static <T> T read(String what, Reader<T> reader) throws CertificateException {
        try {
            return reader.read();
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw new CertificateParsingException(what + ": " + e.getMessage(), e);
        }
    }

    static void require(boolean condition, String otherwise) throws IOException {
        if (!condition) {
            throw new IOException(otherwise);
        }
    }

    /**
     * Parses the first value. Its lengths must have the shortest form, so that its parts can be encoded again to the
     * same bytes.
     */
    static ASN1Primitive first(byte[] bytes) throws IOException {
        try (var in = new ASN1InputStream(bytes)) {
            var value = in.readObject();
            require(value != null, "a value is empty");
            var again = bytes(value);
            require(
                    again.length <= bytes.length && Arrays.equals(again, 0, again.length, bytes, 0, again.length),
                    "a value is not valid DER");
            return value;
        }
    }

    static byte[] bytes(ASN1Encodable value) throws IOException {
        return value.toASN1Primitive().getEncoded(ASN1Encoding.DL);
    }

    /** Returns the elements of a sequence. */
    static List<ASN1Encodable> list(ASN1Encodable sequence) {
        return List.of(ASN1Sequence.getInstance(sequence).toArray());
    }

    /** Returns the elements of a sequence that has a tag in the place of its own. */
    static List<ASN1Encodable> taggedList(ASN1Encodable value) {
        return list(ASN1Sequence.getInstance((ASN1TaggedObject) value, false));
    }

    /** Returns the number of a context-specific tag, or -1 for other values. */
    static int tag(ASN1Encodable value) {
        return value instanceof ASN1TaggedObject tagged && tagged.hasContextTag() ? tagged.getTagNo() : -1;
    }

    /** Returns the content of a primitive value that has a tag in the place of its own. */
    static byte[] taggedBytes(ASN1Encodable value) {
        return ASN1OctetString.getInstance((ASN1TaggedObject) value, false).getOctets();
    }

    /** Returns {@link #taggedBytes} as a string, which must be ASCII. */
    static String taggedText(ASN1Encodable value) throws IOException {
        var text = new String(taggedBytes(value), StandardCharsets.ISO_8859_1);
        require(text.chars().allMatch(c -> c < 0x80), "a name is not ASCII");
        return text;
    }

    static String oid(ASN1Encodable value) {
        return ASN1ObjectIdentifier.getInstance(value).getId();
    }
}
