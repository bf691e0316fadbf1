// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.env.Disk;
import org.kvorum.support.SmallFiles;
import org.kvorum.text.Digests;
import org.kvorum.text.FileFailure;

/**
 * Encrypts and decrypts in the format of age. Thread-safe: the objects of the library are made for each use.
 *
 * @param recipients the public keys; empty if new objects are not encrypted
 * @param identityFile the file with private keys, which is read at each use; empty for none
 */
public record EncryptionKeys(List<String> recipients, String identityFile, Disk disk) {
    public EncryptionKeys {
        recipients = List.copyOf(recipients);
    }

    public boolean encrypts() {
        return !recipients.isEmpty();
    }

    /** Returns eight hex digits that identify the set of recipients; empty if there are none. */
    public String fingerprint() {
        var text = String.join(",", new TreeSet<>(recipients)).getBytes(StandardCharsets.UTF_8);
        return encrypts() ? HexFormat.of().formatHex(Digests.sha256().digest(text), 0, Integer.BYTES) : "";
    }

    /** Checks the form of all keys. */
    public void check() throws BackupException {
        writers();
        if (!identityFile.isEmpty()) {
            readers();
        }
    }

    /** Checks that the identity file, if there is one, can decrypt what is written for the recipients. */
    public void checkIdentity() throws IOException {
        if (encrypts() && !identityFile.isEmpty()) {
            readers();
            var sample = new ByteArrayOutputStream();
            try (var out = encrypt(sample)) {
                out.write(0);
            }
            try {
                decrypt(new ByteArrayInputStream(sample.toByteArray()), "").close();
            } catch (UnreadableObjectException e) {
                throw new BackupException("no key in " + identityFile + " matches any of the --backup-recipients", e);
            }
        }
    }

    OutputStream encrypt(OutputStream out) throws IOException {
        try {
            return Channels.newOutputStream(
                    new StandardEncryptingChannelFactory().newEncryptingChannel(Channels.newChannel(out), writers()));
        } catch (GeneralSecurityException e) {
            throw new BackupException("cannot encrypt: " + e.getMessage(), e);
        }
    }

    /**
     * Begins to decrypt an object.
     *
     * @throws UnreadableObjectException if no key matches
     */
    InputStream decrypt(InputStream in, String object) throws IOException {
        if (identityFile.isEmpty()) {
            throw new BackupException("the object " + object
                    + " is encrypted: specify a private key file with --identity-file (for a member:"
                    + " --backup-identity-file)");
        }
        try {
            return Channels.newInputStream(
                    new StandardDecryptingChannelFactory().newDecryptingChannel(Channels.newChannel(in), readers()));
        } catch (UnsupportedRecipientStanzaException e) {
            throw new UnreadableObjectException(
                    object,
                    "no key in " + identityFile + " can decrypt the object " + object
                            + ": use the private key of one of the --backup-recipients that were set when it was"
                            + " written. If the key is correct, the object is corrupt",
                    e);
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private List<RecipientStanzaWriter> writers() throws BackupException {
        var writers = new ArrayList<RecipientStanzaWriter>();
        for (var recipient : recipients) {
            try {
                writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(recipient));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                // Do not repeat the text: it may be a private key.
                throw new BackupException(
                        "value " + (writers.size() + 1) + " of --backup-recipients is not an age public key (age1...)",
                        e);
            }
        }
        return writers;
    }

    private List<RecipientStanzaReader> readers() throws BackupException {
        var readers = new ArrayList<RecipientStanzaReader>();
        int number = 0;
        try {
            for (var line : SmallFiles.readText(disk, Path.of(identityFile))
                    .lines()
                    .map(String::strip)
                    .toList()) {
                number++;
                if (!line.isEmpty() && !line.startsWith("#")) {
                    readers.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(line));
                }
            }
        } catch (IOException e) {
            throw new BackupException("cannot read " + identityFile + ": " + FileFailure.reason(e), e);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new BackupException(
                    identityFile + ": line " + number + " is not an age private key (AGE-SECRET-KEY-1...)", e);
        }
        if (readers.isEmpty()) {
            throw new BackupException(identityFile + " contains no age private key (AGE-SECRET-KEY-1...)");
        }
        return readers;
    }
}
