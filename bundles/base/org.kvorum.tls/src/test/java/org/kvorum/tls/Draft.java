// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.operator.DefaultSignatureAlgorithmIdentifierFinder;
import org.jspecify.annotations.Nullable;

/**
 * The content of a certificate, which may break any rule. Unless it is changed, it is valid for clients and servers on
 * this machine.
 */
final class Draft {
    static final String KEY_ID = "2.5.29.14";
    static final String USAGE = "2.5.29.15";
    static final String NAMES = "2.5.29.17";
    static final String BASIC = "2.5.29.19";
    static final String PURPOSES = "2.5.29.37";
    static final String CN = "2.5.4.3";

    /** The kind of key with which the JDK needs the least time. */
    private static final String FAST = "RSA/1024";

    private static final Map<String, KeyPair> KEYS = new HashMap<>();

    private final Map<String, ASN1Encodable> extensions = new LinkedHashMap<>();
    private final @Nullable Draft parent;
    private ASN1Encodable subject;
    private @Nullable ASN1Encodable issuer;
    private String keyKind;
    private String algorithm = "";
    private int version = 3;
    private BigInteger serial = BigInteger.TEN;
    private ASN1Encodable from = new DERUTCTime("200101000000Z");
    private ASN1Encodable until = new DERGeneralizedTime("21200101000000Z");
    private UnaryOperator<byte[]> change = UnaryOperator.identity();
    private byte @Nullable [] encoded;

    private Draft(@Nullable Draft parent, String name, String keyKind) {
        this.parent = parent;
        this.subject = name(CN, new DERUTF8String(name));
        this.keyKind = keyKind;
    }

    static Draft root(String name) {
        return new Draft(null, name, FAST + " root").critical(BASIC, sequence(ASN1Boolean.TRUE));
    }

    Draft authority(String name) {
        return new Draft(this, name, FAST + " " + name.charAt(name.length() - 1))
                .critical(BASIC, sequence(ASN1Boolean.TRUE));
    }

    Draft leaf() {
        return new Draft(this, "leaf", FAST).names("ip:127.0.0.1", "dns:localhost");
    }

    /** Returns the key of a kind. Text after a blank tells keys of one kind apart. */
    static synchronized KeyPair pair(String kind) {
        return KEYS.computeIfAbsent(
                kind,
                missing -> unchecked(() -> {
                    var name = kind.split(" ", -1)[0];
                    var generator =
                            KeyPairGenerator.getInstance(name.startsWith("secp") ? "EC" : name.replaceFirst("/.*", ""));
                    if (name.startsWith("secp")) {
                        generator.initialize(new ECGenParameterSpec(name));
                    } else if (name.contains("/")) {
                        generator.initialize(Integer.parseInt(name.replaceFirst(".*/", "")));
                    }
                    return generator.generateKeyPair();
                }));
    }

    static <T> T unchecked(Callable<T> action) {
        try {
            return action.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    static ASN1Encodable sequence(ASN1Encodable... elements) {
        return new DLSequence(elements);
    }

    static ASN1Encodable oid(String oid) {
        return new ASN1ObjectIdentifier(oid);
    }

    static ASN1Encodable tagged(int tag, ASN1Encodable value) {
        return new DERTaggedObject(false, tag, value);
    }

    static ASN1Encodable name(String type, ASN1Encodable... values) {
        return sequence(Stream.of(values)
                .map(value -> new DERSet(sequence(oid(type), value)))
                .toArray(ASN1Encodable[]::new));
    }

    /**
     * Converts {@code dns:}, {@code email:}, {@code uri:}, {@code ip:}, {@code hex:} for the bytes of an address, or
     * {@code dir:}.
     */
    static ASN1Encodable generalName(String text) {
        var value = text.substring(text.indexOf(':') + 1);
        var bytes = new DEROctetString(value.getBytes(StandardCharsets.UTF_8));
        return switch (text.substring(0, text.indexOf(':'))) {
            case "email" -> tagged(1, bytes);
            case "dns" -> tagged(2, bytes);
            case "uri" -> tagged(6, bytes);
            case "ip" -> tagged(7, new DEROctetString(NetUtil.createByteArrayFromIpAddressString(value)));
            case "hex" -> tagged(7, new DEROctetString(HexFormat.of().parseHex(value)));
            default -> new DERTaggedObject(true, 4, name(CN, new DERUTF8String(value)));
        };
    }

    static ASN1Encodable generalNames(String... names) {
        return sequence(Stream.of(names).map(Draft::generalName).toArray(ASN1Encodable[]::new));
    }

    Draft names(String... names) {
        return with(NAMES, generalNames(names));
    }

    Draft with(String oid, ASN1Encodable value) {
        return raw(oid, false, unchecked(() -> Der.bytes(value)));
    }

    Draft critical(String oid, ASN1Encodable value) {
        return raw(oid, true, unchecked(() -> Der.bytes(value)));
    }

    /** Sets an extension. With a blank after its number, it can be set a second time. */
    Draft raw(String oid, boolean critical, byte[] value) {
        var octets = new DEROctetString(value);
        extensions.put(
                oid,
                critical ? sequence(oid(oid.strip()), ASN1Boolean.TRUE, octets) : sequence(oid(oid.strip()), octets));
        return this;
    }

    Draft without(String oid) {
        extensions.remove(oid);
        return this;
    }

    Draft subject(ASN1Encodable name) {
        subject = name;
        return this;
    }

    Draft issuer(ASN1Encodable name) {
        issuer = name;
        return this;
    }

    Draft key(String kind) {
        keyKind = kind;
        return this;
    }

    Draft signedWith(String name) {
        algorithm = name;
        return this;
    }

    Draft version(int number) {
        version = number;
        if (number < 3) {
            extensions.clear();
        }
        return this;
    }

    Draft serial(BigInteger number) {
        serial = number;
        return this;
    }

    Draft from(ASN1Encodable time) {
        from = time;
        return this;
    }

    Draft until(ASN1Encodable time) {
        until = time;
        return this;
    }

    /** Changes the bytes after they are signed. */
    Draft changed(UnaryOperator<byte[]> operation) {
        change = operation;
        return this;
    }

    String keyKind() {
        return keyKind;
    }

    KeyPair keys() {
        return pair(keyKind);
    }

    /** Returns this one and its issuers, the root last. */
    List<Draft> chain() {
        return parent == null
                ? List.of(this)
                : Stream.concat(Stream.of(this), parent.chain().stream()).toList();
    }

    String pem() {
        return TestCertificates.pem("CERTIFICATE", encoded());
    }

    String keyPem() {
        return TestCertificates.pem("PRIVATE KEY", keys().getPrivate().getEncoded());
    }

    synchronized byte[] encoded() {
        if (encoded == null) {
            encoded = change.apply(unchecked(this::sign));
        }
        return encoded;
    }

    private byte[] sign() throws Exception {
        var signer = parent == null ? this : parent;
        var key = signer.keys().getPrivate();
        var usual = signer.keyKind.startsWith("Ed")
                ? signer.keyKind
                : "SHA256with" + key.getAlgorithm().replace("EC", "ECDSA");
        var name = algorithm.isEmpty() ? usual : algorithm;
        var signature = Signature.getInstance(name.startsWith("PSS") ? "RSASSA-PSS" : name);
        AlgorithmIdentifier identifier;
        if (name.startsWith("PSS")) {
            var words = name.split(" ", -1);
            signature.setParameter(new PSSParameterSpec(
                    words[1], "MGF1", new MGF1ParameterSpec(words[2]), Integer.parseInt(words[3]), 1));
            identifier = new AlgorithmIdentifier(
                    new ASN1ObjectIdentifier("1.2.840.113549.1.1.10"),
                    Der.first(signature.getParameters().getEncoded()));
        } else {
            identifier = new DefaultSignatureAlgorithmIdentifierFinder().find(name);
        }
        var fields = new ArrayList<ASN1Encodable>();
        if (version > 1) {
            fields.add(new DERTaggedObject(true, 0, new ASN1Integer(version - 1L)));
        }
        fields.addAll(List.of(
                new ASN1Integer(serial),
                identifier,
                issuer == null ? signer.subject : issuer,
                sequence(from, until),
                subject,
                Der.first(keys().getPublic().getEncoded())));
        if (!extensions.isEmpty()) {
            fields.add(new DERTaggedObject(true, 3, sequence(extensions.values().toArray(ASN1Encodable[]::new))));
        }
        var content = sequence(fields.toArray(ASN1Encodable[]::new));
        signature.initSign(key);
        signature.update(Der.bytes(content));
        return Der.bytes(sequence(content, identifier, new DERBitString(signature.sign())));
    }
}
