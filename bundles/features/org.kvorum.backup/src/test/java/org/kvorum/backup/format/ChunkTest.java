// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.github.luben.zstd.Zstd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.Timeline;
import org.kvorum.backup.file.FileTarget;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Envelope;
import org.kvorum.command.PutRequest;
import org.kvorum.env.sim.SimEnvironment;
import org.kvorum.env.sim.Simulation;
import org.kvorum.itests.support.SavedTexts;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

final class ChunkTest {
    private static final TimelineName TIMELINE = new TimelineName(Instant.EPOCH, 1, Timeline.Origin.NEW, "", 1, -1);
    private static final Path IDENTITY = Path.of("/keys/identity");

    private final SimEnvironment environment = new Simulation(1).newEnvironment("machine");
    private final Chunk chunk = new Chunk(new Anchor(4, 1, 40), List.of(record(5, 50), record(6, 60)));
    private final EncryptionKeys noKeys = new EncryptionKeys(List.of(), "", environment.disk());
    private final Catalog catalog;

    ChunkTest() throws IOException {
        environment.setHeap(64 << 20);
        var all = List.of(environment, new FileTarget(environment.disk(), ConcurrentHashMap.newKeySet()));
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

    /** Returns the name with each of its numbers replaced by each extreme value. */
    private static List<String> falsified(String object) {
        var names = new ArrayList<String>();
        var name = object.substring(object.lastIndexOf('/') + 1);
        var number = Pattern.compile("(?<![^_])(\\d+(?=_)|1970)").matcher(name);
        while (number.find()) {
            for (var value :
                    List.of("-1", "0", "+999999999", "2147483647", "4611686018427387904", "9223372036854775807")) {
                names.add(name.substring(0, number.start()) + value + name.substring(number.end()));
            }
        }
        return names;
    }

    /** Any other exception or error, such as a full heap, fails the test. */
    private boolean isReadable(ChunkName name, byte[] stored) {
        environment.disk().setContent(Path.of("/backup", name.in(TIMELINE)), stored);
        try {
            return !Chunk.read(catalog, TIMELINE, name, noKeys).records().isEmpty();
        } catch (IOException refused) {
            assertThat(refused).hasMessageContaining(name.in(TIMELINE));
            return false;
        }
    }

    @Test
    void noNumberInTheNameOfAChunkIsTrusted() throws IOException {
        var real = chunk.write(catalog, TIMELINE, noKeys, 0xa);
        var stored = Chunk.fetch(catalog, TIMELINE, real);
        assertThat(falsified(real.in(TIMELINE)).stream().flatMap(name -> ChunkName.parse(name).stream()))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(isReadable(name, stored)).isFalse());
    }

    @Test
    void noNumberInTheNameOfASnapshotOverflows() {
        var real = new SnapshotName(record(5, 50).position(), Instant.EPOCH, OptionalInt.of(1), 4096, 7, false, "");
        assertThat(falsified(real.in(TIMELINE)).stream().flatMap(name -> SnapshotName.parse(name).stream()))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(List.of(
                                name.at().index(),
                                name.at().revision(),
                                name.at().time().toEpochMilli(),
                                name.made().toEpochMilli(),
                                2 * name.plainBytes()))
                        .allMatch(number -> 0 <= number));
    }

    /** A writer of the target can also compute the checksums. */
    private boolean isReadableForged(ChunkName real, byte[] stored) throws GeneralSecurityException {
        var digest =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(stored), 0, 16);
        return isReadable(
                new ChunkName(
                        real.first(), real.last(), real.end(), 7, real.plainBytes(), stored.length, digest, false, ""),
                stored);
    }

    @Test
    @Tag("full")
    void noLengthInAChunkIsTrusted() throws Exception {
        var real = chunk.write(catalog, TIMELINE, noKeys, 7);
        var stored = Chunk.fetch(catalog, TIMELINE, real);
        var plain = Zstd.decompress(stored, real.plainBytes());
        var outcomes = new ArrayList<Boolean>();
        // the headers of the chunk, of both records, and of their requests
        for (int start : new int[] {0, 32 + chunk.records().get(0).sizeBytes()}) {
            for (int at = start; at < start + 64; at++) {
                for (int value : new int[] {-1, -37, Integer.MAX_VALUE}) {
                    var forged =
                            ByteBuffer.wrap(plain.clone()).putInt(at, value).array();
                    outcomes.add(isReadableForged(real, Zstd.compress(forged)));
                }
            }
        }
        assertThat(outcomes).contains(true, false);

        assertThat(isReadableForged(real, stored)).isTrue();
        stored[5] = (byte) (17 << 3);
        assertThat(isReadableForged(real, stored))
                .as("a zstd window of 128 MiB")
                .isFalse();
    }

    @Test
    void aSmallObjectCannotFillTheHeap() throws IOException {
        var empty = new BackupEntry(new Entry(1, 5, EntryType.NORMAL, Bytes.EMPTY), 0, 0, 0);
        var large = new BackupEntry(new Entry(1, 5, EntryType.CONF_CHANGE, Bytes.wrap(new byte[1 << 20])), 0, 0, 0);
        for (var filling : List.of(Collections.nCopies(300_000, empty), Collections.nCopies(20, large))) {
            var records = new ArrayList<>(filling);
            records.add(record(5L + filling.size(), 50));
            var name = new Chunk(chunk.previous(), records).write(catalog, TIMELINE, noKeys, 7);
            assertThatThrownBy(() -> Chunk.read(catalog, TIMELINE, name, noKeys))
                    .hasMessageMatching(".*too (large|many).*");
        }
    }

    @Test
    void noFormOfTheIdentityFileIsMisread() throws Exception {
        var pair = newKey();
        var keys = new EncryptionKeys(List.of(pair.getPublic().toString()), IDENTITY.toString(), environment.disk());
        var text = "# é\n" + new String(pair.getPrivate().getEncoded(), StandardCharsets.US_ASCII) + "\n";

        SavedTexts.check(IDENTITY.toString(), text, content -> {
            environment.disk().setContent(IDENTITY, content);
            keys.checkIdentity();
            return true;
        });
    }
}
