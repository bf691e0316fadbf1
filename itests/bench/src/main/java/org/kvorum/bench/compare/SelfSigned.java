// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/**
 * A certificate for the loopback address that serves as that of servers, of clients and of their CA.
 *
 * @param pem the certificate and its key
 * @param authority the certificate alone
 */
public record SelfSigned(Path pem, Path authority) {
    private static final String ALIAS = "bench";
    private static final String PASSWORD = "temporary";

    /** Creates the files, which are deleted when this program ends. */
    public static SelfSigned create() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("kvorum-bench-tls");
        Path store = directory.resolve("store.p12");
        Path pem = directory.resolve("bench.pem");
        Path authority = directory.resolve("ca.pem");
        Stream.of(directory, store, pem, authority)
                .forEach(path -> path.toFile().deleteOnExit());
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-groupname",
                        "secp256r1",
                        "-dname",
                        "CN=bench",
                        "-ext",
                        "bc:c",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-alias",
                        ALIAS,
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        store.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.waitFor() != 0) {
            throw new IOException("keytool has failed: " + output);
        }
        try {
            KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
            String certificate = block("CERTIFICATE", keys.getCertificate(ALIAS).getEncoded());
            String key = block(
                    "PRIVATE KEY", keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded());
            return new SelfSigned(Files.writeString(pem, certificate + key), Files.writeString(authority, certificate));
        } catch (GeneralSecurityException unreadable) {
            throw new IOException("cannot read " + store, unreadable);
        }
    }

    /** Returns the flags for mutual TLS with clients and peers. */
    public List<String> arguments() {
        return Stream.of("client-cert-auth", "cert-file=" + pem, "key-file=" + pem, "trusted-ca-file=" + authority)
                .flatMap(flag -> Stream.of("--" + flag, "--peer-" + flag))
                .toList();
    }

    private static String block(String label, byte[] content) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
    }
}
