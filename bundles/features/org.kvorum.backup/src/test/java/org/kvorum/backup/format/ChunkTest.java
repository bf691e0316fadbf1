// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.Timeline;
import org.kvorum.backup.file.FileTarget;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Envelope;
import org.kvorum.command.PutRequest;
import org.kvorum.env.sim.SimEnvironment;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

final class ChunkTest {
    private static final TimelineName TIMELINE = new TimelineName(Instant.EPOCH, 1, Timeline.Origin.NEW, "", 1, -1);
    private static final Path IDENTITY = Path.of("/keys/identity");

    private final SimEnvironment environment = new Simulation(1).newEnvironment("machine");
    private final Chunk chunk = new Chunk(new Anchor(4, 1, 40), List.of(record(5, 50), record(6, 60)));
    private final Catalog catalog;

    ChunkTest() throws IOException {
        var all = List.of(environment, new FileTarget());
        catalog = new Catalog("file:///backup", new PartSource() {
            @Override
            public <T> T part(Class<T> port) {
                return parts(port).get(0);
            }

            @Override
            public <T> List<T> parts(Class<T> port) {
                return all.stream().filter(port::isInstance).map(port::cast).toList();
            }
        });
    }

    private static BackupEntry record(long index, long requestId) {
        var value = new byte[100_000];
        new Random(index).nextBytes(value);
        var put = new PutRequest(Bytes.utf8("secret"), Bytes.wrap(value), 0, false, false, false);
        return new BackupEntry(
                new Entry(1, index, EntryType.NORMAL, new Envelope(requestId, "", 0, put).encode()),
                index,
                9,
                3 + index);
    }

    private EncryptionKeys identity(String text) {
        environment.disk().setContent(IDENTITY, text.getBytes(StandardCharsets.UTF_8));
        return new EncryptionKeys(List.of(), IDENTITY.toString(), environment.disk());
    }

    private static KeyPair newKey() throws GeneralSecurityException {
        return new X25519KeyPairGenerator().generateKeyPair();
    }

    @Test
    void eachRecipientReadsAnEncryptedChunkAndNobodyElse() throws Exception {
        var pairs = List.of(newKey(), newKey());
        var recipients = pairs.stream().map(pair -> pair.getPublic().toString()).toList();
        var writer = new EncryptionKeys(recipients, "", environment.disk());
        var name = chunk.write(catalog, TIMELINE, writer, 7);
        assertThat(catalog.contents(TIMELINE).chunks()).containsExactly(name);
        assertThat(new String(Chunk.fetch(catalog, TIMELINE, name), StandardCharsets.ISO_8859_1))
                .startsWith("age-encryption.org/v1")
                .doesNotContain("secret");
        for (var pair : pairs) {
            var key = new String(pair.getPrivate().getEncoded(), StandardCharsets.US_ASCII);
            assertThat(Chunk.read(catalog, TIMELINE, name, identity("# created: today\n" + key + "\n")))
                    .isEqualTo(chunk);
        }
        var other = identity(new String(newKey().getPrivate().getEncoded(), StandardCharsets.US_ASCII));
        assertThatThrownBy(() -> Chunk.read(catalog, TIMELINE, name, other)).hasMessageStartingWith("no key in");
        assertThatThrownBy(() -> Chunk.read(catalog, TIMELINE, name, writer)).hasMessageContaining("--identity-file");
    }

    @Test
    void identityMustBelongToARecipient() throws Exception {
        var pair = newKey();
        var keys = new EncryptionKeys(List.of(pair.getPublic().toString()), IDENTITY.toString(), environment.disk());
        identity(new String(pair.getPrivate().getEncoded(), StandardCharsets.US_ASCII));
        keys.checkIdentity();
        identity(new String(newKey().getPrivate().getEncoded(), StandardCharsets.US_ASCII));
        assertThatThrownBy(keys::checkIdentity).hasMessageContaining("matches any of the --backup-recipients");
    }

    @Test
    void wrongKeysAreRefusedWithoutTheirText() throws Exception {
        var secret = new String(newKey().getPrivate().getEncoded(), StandardCharsets.US_ASCII);
        for (var wrong : List.of(secret, "age1", "", "ssh-ed25519 AAAA")) {
            assertThatThrownBy(new EncryptionKeys(List.of(wrong), "", environment.disk())::check)
                    .hasMessage("value 1 of --backup-recipients is not an age public key (age1...)");
        }
        assertThatThrownBy(identity(newKey().getPublic().toString())::check)
                .hasMessageContaining("age private key (AGE-SECRET-KEY-1...)");
    }

    @Test
    void chunkContinuesOnlyItsOwnHistoryAlsoWhereItOverlaps() {
        assertThat(chunk.continues(new Anchor(4, 1, 40))).isTrue();
        assertThat(chunk.continues(new Anchor(5, 1, 50))).isTrue();
        assertThat(chunk.continues(new Anchor(4, 1, 41))).isFalse();
        assertThat(chunk.continues(new Anchor(5, 1, 51))).isFalse();
    }

    @Test
    void onlyHiddenFilesAreIgnored() throws IOException {
        var log = Path.of("/backup", TIMELINE.logDirectory());
        environment.disk().setContent(log.resolve(".nfs0001"), new byte[1]);
        assertThat(catalog.contents(TIMELINE).end()).isEmpty();

        environment.disk().setContent(log.resolve("README"), new byte[1]);
        assertThatThrownBy(() -> catalog.contents(TIMELINE)).hasMessageContaining("unknown object");
    }
}
