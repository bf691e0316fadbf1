// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1BMPString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1NumericString;
import org.bouncycastle.asn1.ASN1PrintableString;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1T61String;
import org.bouncycastle.asn1.ASN1UTF8String;

/**
 * The name of a subject or an issuer. Two names are the same only if their bytes are, whereas the JDK ignores case,
 * spaces and the type of string.
 *
 * @param commonName the last common name, or an empty string
 */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
record DistinguishedName(ByteBuffer encoded, String commonName) {
    private static final String COMMON_NAME = "2.5.4.3";
    private static final Pattern PRINTABLE = Pattern.compile("[A-Za-z0-9'()+,./ :=?*&-]*");
    private static final Pattern NUMERIC = Pattern.compile("[0-9 ]*");

    static DistinguishedName read(ASN1Encodable name) throws IOException {
        var commonName = "";
        for (var part : Der.list(name)) {
            for (var attribute : ASN1Set.getInstance(part)) {
                var pair = Der.list(attribute);
                var text = text(pair.get(1));
                if (Der.oid(pair.get(0)).equals(COMMON_NAME)) {
                    commonName = text;
                }
            }
        }
        return new DistinguishedName(ByteBuffer.wrap(Der.bytes(name)), commonName);
    }

    private static String text(ASN1Encodable value) throws IOException {
        var text = value instanceof ASN1String string ? string.getString() : "";
        if (value instanceof ASN1BMPString) {
            Der.require(text.chars().noneMatch(DistinguishedName::isNoCharacter), "a name has invalid characters");
            return text.endsWith("\0") ? text.substring(0, text.length() - 1) : text;
        }
        Der.require(
                value instanceof ASN1UTF8String
                        || value instanceof ASN1T61String
                        || (value instanceof ASN1PrintableString
                                && PRINTABLE.matcher(text).matches())
                        || (value instanceof ASN1NumericString
                                && NUMERIC.matcher(text).matches())
                        || (value instanceof ASN1IA5String && text.chars().allMatch(c -> c < 0x80)),
                "a name has an unknown type of string, or characters that its type does not allow");
        return text;
    }

    private static boolean isNoCharacter(int c) {
        return c >= 0xfffe || (c >= 0xfdd0 && c <= 0xfdef) || Character.isSurrogate((char) c);
    }

    X500Principal principal() {
        return new X500Principal(encoded.array());
    }
}
