// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/**
 * Certificates, keys and files get the same verdict as from etcd. Its verdicts are kept in {@code etcd-verdicts.txt};
 * after a change of the cases, run {@link #theTableIsTrue} with {@code -Dkvorum.rewrite=true}.
 */
@Tag("full")
final class SameVerdictTest {
    private static final Path TABLE = Path.of("src/test/resources/etcd-verdicts.txt");

    /**
     * Both providers drop bytes after a certificate before the verification sees it. Programs of Go and of this project
     * refuse to send them.
     */
    private static final String INVISIBLE = "leaf: data after it | ";

    /** Go 1.27 refuses an IPv4-mapped address, which earlier builds of etcd accept. Such certificates keep working. */
    private static final String MAPPED = "leaf: only hex:00000000000000000000ffff7f000001 | ";

    @TempDir
    private Path directory;

    /** Reads lines of the form {@code case | column: verdict | column: verdict}. */
    private static Map<String, String> table() throws IOException {
        var table = new LinkedHashMap<String, String>();
        for (var line : Files.readAllLines(TABLE)) {
            var cells = line.split(" \\| ", -1);
            for (int i = 1; i < cells.length; i++) {
                var cell = cells[i].split(": ", -1);
                table.put(cells[0] + " | " + cell[0], cell[1]);
            }
        }
        return table;
    }

    private static void write(Map<String, String> table) throws IOException {
        var lines = new LinkedHashMap<String, String>();
        table.forEach((key, verdict) -> {
            var name = key.substring(0, key.lastIndexOf(" | "));
            lines.put(name, lines.getOrDefault(name, name) + key.substring(name.length()) + ": " + verdict);
        });
        Files.write(TABLE, lines.values());
    }

    /** Returns the cases in which Kvorum has another verdict than it should. */
    private static List<String> differences(Map<String, String> verdicts) throws IOException {
        var table = table();
        List.of("client", "peer", "dials address").forEach(column -> table.put(MAPPED + column, Probe.ACCEPTED));
        table.put(MAPPED + "dials name", "bad_certificate");
        return differences(table, verdicts, SameVerdictTest::isSame);
    }

    /** Returns the cases with another verdict than in the table. */
    private static List<String> differences(
            Map<String, String> table, Map<String, String> verdicts, BiPredicate<String, String> same) {
        return verdicts.entrySet().stream()
                .filter(own -> !own.getKey().startsWith(INVISIBLE))
                .filter(own -> !same.test(table.getOrDefault(own.getKey(), "missing"), own.getValue()))
                .map(own -> own.getKey() + ": etcd " + table.get(own.getKey()) + ", here " + own.getValue())
                .toList();
    }

    /**
     * etcd checks the address of a peer after the handshake, without an alert. For a certificate that cannot be parsed,
     * each provider has its own alert. The JDK has one alert for all rejections.
     */
    private static boolean isSame(String etcd, String own) {
        return etcd.equals(own)
                || (own.equals("certificate_unknown")
                        && List.of("bad_certificate", "certificate_expired", "unknown_ca")
                                .contains(etcd))
                || (!own.equals(Probe.ACCEPTED)
                        && List.of(Probe.CLOSED, "decode_error").contains(etcd));
    }

    @Test
    void byDefault() throws Exception {
        try (var own = new OwnVerdicts(directory, TlsProvider.AUTO)) {
            own.ofClients();
            own.ofOwnFiles();
            var verdicts = own.ofPeersAndServers();
            assertThat(differences(verdicts)).isEmpty();
            assertThat(verdicts).hasSameSizeAs(table());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "BORINGSSL"})
    void withTheOtherProvider(TlsProvider provider) throws Exception {
        try (var own = new OwnVerdicts(directory, provider)) {
            // Only the part in which the default selects the other provider.
            if (provider == TlsProvider.BORINGSSL) {
                own.ofPeersAndServers();
            }
            var verdicts = provider == TlsProvider.JDK ? own.ofOwnFiles() : own.ofClients();
            assertThat(differences(verdicts)).isEmpty();
        }
    }

    @Test
    @Needs(Program.ETCD)
    void theTableIsTrue() throws Exception {
        try (var etcd = new EtcdVerdicts(directory, Program.ETCD.path().getParent())) {
            etcd.ofClients();
            etcd.ofOwnFiles();
            var verdicts = etcd.ofPeersAndServers();
            if (Boolean.getBoolean("kvorum.rewrite")) {
                write(verdicts);
            }
            assertThat(differences(table(), verdicts, String::equals)).isEmpty();
        }
    }
}
