// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.tls.TestCertificates.pem;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.interfaces.ECPrivateKey;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECNamedCurves;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PemTest {
    private static PrivateKey key(String text) throws Exception {
        return Pem.key(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static PrivateKey generate(String kind, int bits) throws Exception {
        var generator = KeyPairGenerator.getInstance(kind);
        generator.initialize(bits);
        return generator.generateKeyPair().getPrivate();
    }

    @ParameterizedTest
    @CsvSource({"RSA,2048", "EC,256", "EC,521", "Ed25519,255"})
    void readsKeysOfPkcs8(String kind, int bits) throws Exception {
        var key = generate(kind, bits);
        assertThat(key(pem("PRIVATE KEY", key.getEncoded()))).isEqualTo(key);
    }

    @ParameterizedTest
    @ValueSource(ints = {1024, 2048, 4096})
    @Tag("full")
    void readsKeysOfPkcs1(int bits) throws Exception {
        var key = generate("RSA", bits);
        var old = PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();
        assertThat(key(pem("RSA PRIVATE KEY", old))).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({"256,secp256r1", "384,secp384r1", "521,secp521r1"})
    void readsKeysOfSec1(int bits, String curve) throws Exception {
        var key = (ECPrivateKey) generate("EC", bits);
        var oid = SECNamedCurves.getOID(curve);
        var old = new org.bouncycastle.asn1.sec.ECPrivateKey(bits, key.getS(), oid);
        // as openssl writes it
        var text = pem("EC PARAMETERS", oid.getEncoded()) + pem("EC PRIVATE KEY", old.getEncoded());
        assertThat(((ECPrivateKey) key(text)).getS()).isEqualTo(key.getS());
    }

    @Test
    void refusesWhatIsNoKey() {
        assertThatThrownBy(() -> key("")).hasMessage("tls: failed to find any PEM data in key input");
        assertThatThrownBy(() -> key(pem("PRIVATE KEY", new byte[] {1, 2, 3})))
                .hasMessageStartingWith("tls: failed to parse private key");
        assertThatThrownBy(() -> key(pem("EC PRIVATE KEY", new byte[] {0x30, 3, 2, 1, 1})))
                .hasMessageStartingWith("tls: failed to parse private key");
        assertThatThrownBy(() -> key(pem("ENCRYPTED PRIVATE KEY", new byte[] {1})))
                .hasMessageContaining("remove its password");
    }

    @ParameterizedTest
    @CsvSource({"RSA,1024", "EC,256", "EC,384", "EC,521", "Ed25519,255"})
    void computesPublicKeys(String kind, int bits) throws Exception {
        var generator = KeyPairGenerator.getInstance(kind);
        generator.initialize(bits);
        var pair = generator.generateKeyPair();
        var file = pem("PRIVATE KEY", pair.getPrivate().getEncoded()).getBytes(StandardCharsets.US_ASCII);
        assertThat(Pem.keyPair(file).getPublic()).isEqualTo(pair.getPublic());
    }

    @Test
    void refusesDeepNestingWithoutOverflowingTheStack() {
        var nested = ByteBuffer.allocate(60_000);
        while (nested.hasRemaining()) {
            nested.putShort((short) 0x3082).putShort((short) (nested.remaining() - 2));
        }
        for (var der : List.of(nested.array(), HexFormat.of().parseHex("3080".repeat(30_000)))) {
            assertThatThrownBy(() -> Certificate.parse(der)).isInstanceOf(CertificateException.class);
        }
    }
}
