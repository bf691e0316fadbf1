// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.kvorum.tls.Pem;

/**
 * Files with certificates and keys. The input is either the file, or the content of one block, because a search cannot
 * guess Base64.
 */
final class PemTarget implements FuzzTarget {
    private static final List<String> LABELS =
            List.of("", "CERTIFICATE", "PUBLIC KEY", "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY");

    private static final String CERTIFICATE = """
-----BEGIN CERTIFICATE-----
MIIBfzCCASSgAwIBAgIURzWy02SEPKtmspWzX0qfOSPYhuQwCgYIKoZIzj0EAwIw
DDEKMAgGA1UEAwwBeDAeFw0yNjEyMjYwNTAzNTVaFw0yNjEyMjgwNTAzNTVaMAwx
CjAIBgNVBAMMAXgwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATvo/hDeaDhkFCg
hp4j3JRNUyW6TOpamM7a0lTBz2+YRDFwWZ6wpLwIaRt+axiYbZLAbew+gqaTirWn
gDiI6NWqo2QwYjAdBgNVHQ4EFgQUWIK+M5Dl9ewFB9IXCyrYTc7zeXkwHwYDVR0j
BBgwFoAUWIK+M5Dl9ewFB9IXCyrYTc7zeXkwDwYDVR0TAQH/BAUwAwEB/zAPBgNV
HREECDAGhwR/AAABMAoGCCqGSM49BAMCA0kAMEYCIQDTOaNgx84omvzowZJc78sc
HBVLnnnOsan60RwjZWyYJAIhAL5VALvAnm1DQqATM7TYHYknm44hSfvEumEQHf/+
7CbE
-----END CERTIFICATE-----
""";

    private interface Reader {
        Object read(byte[] file) throws GeneralSecurityException;
    }

    private static byte[] file(String label, byte[] content) {
        var text = "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                + label + "-----\n";
        return label.isEmpty() ? content : text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void run(byte[] input) {
        var in = new FuzzInput(input);
        var file = file(LABELS.get(in.u8() % LABELS.size()), in.rest());
        for (var reader :
                List.<Reader>of(Pem::certificates, Pem::publicKey, computes(input) ? Pem::keyPair : Pem::key)) {
            try {
                Objects.requireNonNull(reader.read(file));
            } catch (GeneralSecurityException e) {
                // the documented refusal
            }
        }
    }

    @Override
    public long allowedBytes(byte[] input) {
        // The arithmetic for a public key allocates megabytes, whatever the length of the file.
        return (computes(input) ? 16 << 20 : 512 << 10) + 1024L * input.length;
    }

    private static boolean computes(byte[] input) {
        return new FuzzInput(input).u8() >= 128;
    }

    @Override
    public List<byte[]> seeds() throws GeneralSecurityException {
        var seeds = new ArrayList<byte[]>();
        for (var kind : List.of("RSA", "EC", "Ed25519")) {
            var generator = KeyPairGenerator.getInstance(kind);
            if (kind.equals("RSA")) {
                generator.initialize(512);
            }
            var pair = generator.generateKeyPair();
            seeds.add(FuzzInput.of(pair.getPublic().getEncoded(), 2));
            seeds.add(FuzzInput.of(pair.getPrivate().getEncoded(), 3));
            seeds.add(FuzzInput.of(pair.getPrivate().getEncoded(), 3 + 30 * LABELS.size()));
            seeds.add(FuzzInput.of(file("PRIVATE KEY", pair.getPrivate().getEncoded()), 0));
        }
        var certificate = CERTIFICATE.getBytes(StandardCharsets.US_ASCII);
        seeds.add(FuzzInput.of(certificate, 0));
        seeds.add(FuzzInput.of(Pem.certificates(certificate).get(0).getEncoded(), 1));
        return seeds;
    }
}
