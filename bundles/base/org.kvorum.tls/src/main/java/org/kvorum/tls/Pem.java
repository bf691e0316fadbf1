// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * Reads PEM files, and accepts the same ones as etcd. Text around the blocks and malformed blocks are ignored. All
 * methods report bad input by a {@link GeneralSecurityException}, and need time in proportion to its length.
 */
public final class Pem {
    private static final String BEGIN = "-----BEGIN ";
    private static final String END = "-----END ";
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*+={0,2}");
    private static final Pattern WHITESPACE = Pattern.compile("[ \t\r]");

    private Pem() {}

    /**
     * Reads a certificate and those that follow it. Blocks of another kind are ignored, so that one file can also
     * contain the key.
     */
    public static List<X509Certificate> certificates(byte[] pem) throws GeneralSecurityException {
        var found = new ArrayList<X509Certificate>();
        for (var block : blocks(pem)) {
            if (block.getType().equals("CERTIFICATE")) {
                // The other side validates the intermediate ones.
                found.add(
                        found.isEmpty()
                                ? Certificate.parse(block.getContent()).forRuntime()
                                : CertificateReading.read(block.getContent()));
            }
        }
        if (found.isEmpty()) {
            throw new CertificateException("tls: failed to find any PEM data in certificate input" + hint(pem));
        }
        return List.copyOf(found);
    }

    /** Reads trusted certificates, perhaps none. Every block must be one, whatever its label says. */
    static List<Certificate> authorities(byte[] pem) throws GeneralSecurityException {
        var found = new ArrayList<Certificate>();
        for (var block : blocks(pem)) {
            try {
                found.add(Certificate.parse(block.getContent()));
            } catch (CertificateException e) {
                throw new CertificateException(
                        "block " + (found.size() + 1) + " (" + block.getType() + "): " + e.getMessage(), e);
            }
        }
        return found;
    }

    /** Reads a public key, or the one of a certificate. */
    public static PublicKey publicKey(byte[] pem) throws GeneralSecurityException {
        for (var block : blocks(pem)) {
            if (block.getType().endsWith("PUBLIC KEY")) {
                return Der.read(
                        "tls: failed to parse public key", () -> KeyConverter.publicKeyOfFile(block.getContent()));
            }
        }
        var key = certificates(pem).get(0).getPublicKey();
        if (key == null) {
            throw new InvalidKeySpecException("tls: the key of the certificate is not for RSA, ECDSA or Ed25519");
        }
        return key;
    }

    /**
     * Reads the first private key: RSA, ECDSA or Ed25519, as PKCS #8, PKCS #1 or SEC 1, without a password. The content
     * shows the format, not the label.
     */
    public static PrivateKey key(byte[] pem) throws GeneralSecurityException {
        return secret(pem).key();
    }

    /** Reads a private key as {@link #key} does, and computes its public key. */
    public static KeyPair keyPair(byte[] pem) throws GeneralSecurityException {
        var secret = secret(pem);
        return new KeyPair(Der.read("tls: failed to compute the public key", secret.publicKey()), secret.key());
    }

    private static KeyConverter.Secret secret(byte[] pem) throws GeneralSecurityException {
        for (var block : blocks(pem)) {
            if ((" " + block.getType()).endsWith(" PRIVATE KEY")) {
                boolean encrypted = block.getType().startsWith("ENCRYPTED")
                        || !block.getHeaders().isEmpty();
                return Der.read(
                        "tls: failed to parse private key" + (encrypted ? " (remove its password)" : ""),
                        () -> KeyConverter.secret(block.getContent()));
            }
        }
        throw new InvalidKeySpecException("tls: failed to find any PEM data in key input" + hint(pem));
    }

    /**
     * Returns the blocks that Go finds. The library would also accept others, such as those with text after a boundary
     * or without padding.
     */
    static List<PemObject> blocks(byte[] pem) throws CertificateException {
        var lines = List.of(new String(pem, StandardCharsets.ISO_8859_1).split("\n", -1));
        var wellFormed = new StringBuilder();
        int begin = -1;
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            if (line.startsWith(END)) {
                if (begin >= 0 && isWellFormed(lines.subList(begin, i + 1))) {
                    lines.subList(begin, i + 1)
                            .forEach(part -> wellFormed
                                    .append(part.replace("\r", "").strip())
                                    .append('\n'));
                }
                begin = -1;
            } else if (line.contains(BEGIN)) {
                begin = line.lastIndexOf(BEGIN) == 0 ? i : -1;
            }
        }
        return Der.read("malformed PEM data", () -> {
            var blocks = new ArrayList<PemObject>();
            try (var reader = new PemReader(new StringReader(wellFormed.toString()))) {
                for (var block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                    blocks.add(block);
                }
            }
            return blocks;
        });
    }

    private static String hint(byte[] pem) {
        return ignored(pem).map(reason -> " (" + reason + ")").orElse("");
    }

    /** Returns the line of the first block that {@link #blocks} ignores, and why; not for one in a comment. */
    static Optional<String> ignored(byte[] pem) {
        var text = new String(pem, StandardCharsets.ISO_8859_1);
        if (text.contains("-\0-\0B\0E\0G\0I\0N")) {
            return Optional.of("line 1: the file is in UTF-16; save it as ASCII");
        }
        var lines = List.of(text.split("\n", -1));
        int begin = -1;
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            boolean begins = line.contains(BEGIN) && !line.startsWith("#");
            if (begins && line.lastIndexOf(BEGIN) > 0) {
                return Optional.of(
                        "line " + (i + 1)
                                + ": BEGIN must start the line; remove the byte order mark or the indentation, or add a line break");
            }
            if (begin >= 0 && line.startsWith(END) && isWellFormed(lines.subList(begin, i + 1))) {
                begin = -1;
            } else if (begin >= 0 && (begins || line.startsWith(END))) {
                break;
            } else if (begins) {
                begin = i;
            }
        }
        return begin < 0
                ? Optional.empty()
                : Optional.of("line " + (begin + 1) + ": the block is incomplete or malformed");
    }

    private static boolean isWellFormed(List<String> lines) {
        var label = boundary(lines.get(0), BEGIN);
        if (!label.endsWith("-----") || !label.equals(boundary(lines.getLast(), END))) {
            return false;
        }
        var content = lines.subList(1, lines.size() - 1).stream()
                .dropWhile(header -> header.contains(":"))
                .collect(Collectors.joining());
        content = WHITESPACE.matcher(content).replaceAll("");
        return content.length() % 4 == 0 && BASE64.matcher(content).matches();
    }

    /** Returns the rest of a boundary line without the spaces at its end. */
    private static String boundary(String line, String start) {
        int end = line.endsWith("\r") ? line.length() - 1 : line.length();
        while (end > start.length() && (line.charAt(end - 1) == ' ' || line.charAt(end - 1) == '\t')) {
            end--;
        }
        return line.substring(start.length(), end);
    }
}
