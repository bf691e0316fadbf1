// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECNamedCurves;
import org.jspecify.annotations.Nullable;

/** Files with the oddities that tools and people produce. */
final class FileCases {
    static final Draft ROOT = Draft.root("files");
    static final Draft LEAF = ROOT.leaf();
    private static final Draft ELLIPTIC = ROOT.leaf().key("secp256r1");

    private FileCases() {}

    /** The contents of the files of a server. */
    record Pair(String certificate, String key) {}

    /** Returns changes of the text of a PEM file. */
    private static Map<String, UnaryOperator<String>> oddities() {
        var all = new LinkedHashMap<String, UnaryOperator<String>>();
        all.put("ordinary", text -> text);
        all.put("empty", text -> "");
        all.put("CR LF", text -> text.replace("\n", "\r\n"));
        all.put("CR", text -> text.replace("\n", "\r"));
        all.put("no last line end", String::strip);
        all.put("blanks at line ends", text -> text.replace("\n", " \t\n"));
        all.put("empty lines", text -> text.replace("\n", "\n\n"));
        all.put("indented", text -> text.indent(2));
        all.put("indented content", text -> text.replaceAll("\n(?=[^-])", "\n  "));
        all.put("one line of content", text -> text.replaceAll("(?<!-)\n(?!-)", ""));
        all.put("one line", text -> text.replace("\n", " "));
        all.put("byte order mark", text -> "\ufeff" + text);
        all.put("text around", text -> "Bag Attributes\n  name: ä\n" + text + "the end");
        all.put("text before the boundary", text -> "x" + text);
        all.put("text after the first boundary", text -> text.replaceFirst("\n", "x\n"));
        all.put("text after the last boundary", text -> text.strip() + "x\n");
        all.put("header", text -> text.replaceFirst("\n", "\nComment: a-b\n\n"));
        all.put("header at the end", text -> text.replace("-----END", "Comment: a\n-----END"));
        all.put("invalid character", text -> text.replaceFirst("\n", "\n****"));
        all.put("character missing", text -> text.replaceFirst("(?m).$(?=\n-----END)", ""));
        all.put("other label at the end", text -> text.replace("END ", "END X"));
        all.put("no end", text -> text.replaceFirst("-----END.*", ""));
        all.put("four dashes", text -> text.replace("-----", "----"));
        all.put("twice", text -> text + text);
        all.put("twice without a line end", text -> text.strip() + text);
        all.put("after an incomplete block", text -> text.substring(0, 60) + "\n" + text);
        all.put("after a malformed block", text -> text.replaceFirst("\n", "\n*") + text);
        all.put("after parameters", text -> TestCertificates.pem("EC PARAMETERS", new byte[] {5, 0}) + text);
        all.put("before a block of nonsense", text -> text + TestCertificates.pem("NONSENSE", new byte[] {1}));
        all.put("label with X509", text -> text.replaceAll("(BEGIN|END) ", "$1 X509 "));
        all.put("label with TRUSTED", text -> text.replaceAll("(BEGIN|END) ", "$1 TRUSTED "));
        all.put(
                "label in lower case",
                text -> text.replace("CERTIFICATE", "certificate").replace("PRIVATE KEY", "private key"));
        return all;
    }

    static Map<String, String> authorities() {
        var all = new LinkedHashMap<String, String>();
        oddities().forEach((name, change) -> all.put(name, change.apply(ROOT.pem())));
        all.put("with its key", ROOT.pem() + ROOT.keyPem());
        all.put(
                "with a negative serial",
                ROOT.pem() + Draft.root("other").serial(BigInteger.TEN.negate()).pem());
        all.put(
                "with one without a subject",
                Draft.root("other").subject(Draft.sequence()).pem() + ROOT.pem());
        all.put("with an unknown kind of key", Draft.root("other").key("Ed448").pem() + ROOT.pem());
        return all;
    }

    static Map<String, Pair> servers() throws Exception {
        var all = new LinkedHashMap<String, Pair>();
        oddities().forEach((name, change) -> {
            all.put("certificate: " + name, new Pair(change.apply(LEAF.pem()), LEAF.keyPem()));
            all.put("key: " + name, new Pair(LEAF.pem(), change.apply(LEAF.keyPem())));
        });
        all.put("both in both", new Pair(LEAF.keyPem() + LEAF.pem(), LEAF.pem() + LEAF.keyPem()));
        all.put("switched", new Pair(LEAF.keyPem(), LEAF.pem()));
        all.put("root first", new Pair(ROOT.pem() + LEAF.pem(), LEAF.keyPem()));
        all.put("other key", new Pair(LEAF.pem(), ROOT.keyPem()));
        all.put("other key first", new Pair(LEAF.pem(), ROOT.keyPem() + LEAF.keyPem()));
        all.put(
                "other kind of key",
                new Pair(LEAF.pem(), ROOT.leaf().key("Ed25519").keyPem()));
        var drafts = new LinkedHashMap<String, Draft>();
        for (var kind : List.of(
                "RSA/768",
                "RSA/1024",
                "RSA/2048",
                "RSASSA-PSS/1024",
                "secp256r1",
                "secp384r1",
                "secp521r1",
                "Ed25519",
                "Ed448",
                "X25519",
                "DSA/2048")) {
            drafts.put(kind, ROOT.leaf().key(kind));
        }
        drafts.put("no subject", ROOT.leaf().subject(Draft.sequence()));
        drafts.put("no subject, Ed25519", ROOT.leaf().subject(Draft.sequence()).key("Ed25519"));
        drafts.put("expired", ROOT.leaf().until(new DERUTCTime("210101000000Z")));
        drafts.put("negative serial", ROOT.leaf().serial(BigInteger.TEN.negate()));
        drafts.put("version 1", ROOT.leaf().version(1));
        drafts.put("SHA-1", ROOT.leaf().signedWith("SHA1withRSA"));
        drafts.put("unknown critical extension", ROOT.leaf().critical("1.2.3", DERNull.INSTANCE));
        for (var kind : List.of("RSA/2048", "secp256r1")) {
            drafts.put(kind + " for encipherment", ROOT.leaf().key(kind).critical(Draft.USAGE, new DERBitString(0x30)));
        }
        drafts.forEach((name, draft) -> all.put(name, new Pair(draft.pem(), draft.keyPem())));
        keyFormats(all);
        return all;
    }

    private static void keyFormats(Map<String, Pair> all) throws Exception {
        var rsa = ROOT.leaf().key("RSA/2048");
        var pkcs1 = PrivateKeyInfo.getInstance(rsa.keys().getPrivate().getEncoded())
                .getPrivateKey()
                .getOctets();
        var secret = ((ECPrivateKey) ELLIPTIC.keys().getPrivate()).getS();
        var curve = SECNamedCurves.getOID("secp256r1");
        var sec1 = sec1(256, secret, curve);
        for (var label : List.of("", "RSA ", "EC ", "ENCRYPTED ", "MY")) {
            var full = label + "PRIVATE KEY";
            all.put("PKCS #1 as " + full, new Pair(rsa.pem(), TestCertificates.pem(full, pkcs1)));
            all.put("SEC 1 as " + full, new Pair(ELLIPTIC.pem(), TestCertificates.pem(full, sec1)));
            all.put("PKCS #8 as " + full, new Pair(LEAF.pem(), LEAF.keyPem().replace("PRIVATE KEY", full)));
        }
        var others = new LinkedHashMap<String, byte[]>();
        others.put("SEC 1 with leading zeros", sec1(272, secret, curve));
        others.put("SEC 1 without a curve", sec1(256, secret, null));
        others.put("SEC 1 with explicit parameters", sec1(256, secret, SECNamedCurves.getByOID(curve)));
        others.put("SEC 1 with data after it", Arrays.copyOf(sec1, sec1.length + 2));
        others.forEach(
                (name, key) -> all.put(name, new Pair(ELLIPTIC.pem(), TestCertificates.pem("EC PRIVATE KEY", key))));
        all.put(
                "PKCS #1 with data after it",
                new Pair(rsa.pem(), TestCertificates.pem("PRIVATE KEY", Arrays.copyOf(pkcs1, pkcs1.length + 2))));
        var corrupt = pkcs1.clone();
        corrupt[corrupt.length - 1] ^= 1;
        all.put("PKCS #1 with a wrong coefficient", new Pair(rsa.pem(), TestCertificates.pem("PRIVATE KEY", corrupt)));
    }

    private static byte[] sec1(int bits, BigInteger secret, @Nullable ASN1Encodable curve) throws IOException {
        return new org.bouncycastle.asn1.sec.ECPrivateKey(bits, secret, curve).getEncoded();
    }
}
