// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates a certificate for the loopback address that serves as that of servers, of clients and of their authority. */
final class SelfSigned {

    private static final String ALIAS = "bench";
    private static final String PASSWORD = "temporary";
    private static final Pattern KEY = Pattern.compile("(?s)-----BEGIN [A-Z ]*KEY-----.*?KEY-----\\s*");

    private SelfSigned() {}

    /** Returns a PEM file with the certificate and its key, which is deleted when this program ends. */
    static Path create() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("kvorum-bench-tls");
        Path store = directory.resolve("store.p12");
        Path pem = directory.resolve("bench.pem");
        Stream.of(directory, store, pem).forEach(path -> path.toFile().deleteOnExit());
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
            return Files.writeString(
                    pem,
                    block("CERTIFICATE", keys.getCertificate(ALIAS).getEncoded())
                            + block(
                                    "PRIVATE KEY",
                                    keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded()));
        } catch (GeneralSecurityException unreadable) {
            throw new IOException("cannot read " + store, unreadable);
        }
    }

    /** Returns a temporary file with the certificates of a PEM file: a file of authorities must have no key. */
    static Path withoutKey(Path pem) throws IOException {
        Path file = Files.createTempFile("kvorum-bench-ca", ".pem");
        file.toFile().deleteOnExit();
        return Files.writeString(file, KEY.matcher(Files.readString(pem)).replaceAll(""));
    }

    private static String block(String label, byte[] content) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
    }
}
