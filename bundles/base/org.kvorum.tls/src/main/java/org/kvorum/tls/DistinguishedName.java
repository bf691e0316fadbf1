// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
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
import org.jspecify.annotations.Nullable;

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
                if (Der.oid(pair.get(0)).equals(COMMON_NAME) && text != null) {
                    commonName = text;
                }
            }
        }
        return new DistinguishedName(ByteBuffer.wrap(Der.bytes(name)), commonName);
    }

    /** Returns {@code null} for another type of value. Like Go, it accepts that, but takes no name from it. */
    private static @Nullable String text(ASN1Encodable value) throws IOException {
        return switch (value) {
            case ASN1BMPString string -> {
                var text = checked(string, all -> all.chars().noneMatch(DistinguishedName::isNoCharacter));
                yield text.endsWith("\0") ? text.substring(0, text.length() - 1) : text;
            }
            case ASN1UTF8String string -> string.getString();
            case ASN1T61String string -> string.getString();
            case ASN1PrintableString string -> checked(string, PRINTABLE.asMatchPredicate());
            case ASN1NumericString string -> checked(string, NUMERIC.asMatchPredicate());
            case ASN1IA5String string -> checked(string, all -> all.chars().allMatch(c -> c < 0x80));
            default -> null;
        };
    }

    private static String checked(ASN1String string, Predicate<String> valid) throws IOException {
        var text = string.getString();
        Der.require(valid.test(text), "a name has characters that its type of string does not allow");
        return text;
    }

    private static boolean isNoCharacter(int c) {
        return c >= 0xfffe || (c >= 0xfdd0 && c <= 0xfdef) || Character.isSurrogate((char) c);
    }

    X500Principal principal() {
        return new X500Principal(encoded.array());
    }
}
