// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import javax.crypto.KeyGenerator;

/**
 * The secret that authenticates clients of the shell. It is stored in a file that only its owner can read; a file that
 * others can read is rejected.
 */
final class ShellToken {
    /** The default name of the file, in the member's own directory. */
    static final String FILE = "shell.token";

    /** The maximum length of a token. */
    static final int BYTES_MAX = 4096;

    private static final int BITS = 128;
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rw-------");

    private final byte[] secret;

    private ShellToken(String secret) {
        this.secret = secret.getBytes(StandardCharsets.UTF_8);
    }

    /** Reads the token, after creating a random one if the file does not exist. */
    static ShellToken readOrMake(Path file) throws IOException {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(OWNER));
            Files.writeString(file, fresh() + "\n", StandardOpenOption.WRITE);
        } catch (FileAlreadyExistsException there) {
            requirePrivate(file);
        }
        var secret = Files.readString(file).strip();
        if (secret.isEmpty()) {
            throw new IOException(file + " is empty: delete it, and the next start creates a token");
        }
        if (secret.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw new IOException(file + " is longer than " + BYTES_MAX + " bytes");
        }
        return new ShellToken(secret);
    }

    /**
     * Returns a random token. It comes from the JDK and not from the injected random generator, since it must be
     * unpredictable.
     */
    private static String fresh() {
        try {
            var keys = KeyGenerator.getInstance("AES");
            keys.init(BITS);
            return HexFormat.of().formatHex(keys.generateKey().getEncoded());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform makes AES keys", e);
        }
    }

    private static void requirePrivate(Path file) throws IOException {
        var permissions = Files.getPosixFilePermissions(file);
        if (!OWNER.containsAll(permissions)) {
            throw new IOException(file + " can be read by other users: chmod 600 " + file);
        }
    }

    /** Compares in constant time. */
    boolean is(String said) {
        return MessageDigest.isEqual(secret, said.getBytes(StandardCharsets.UTF_8));
    }
}
