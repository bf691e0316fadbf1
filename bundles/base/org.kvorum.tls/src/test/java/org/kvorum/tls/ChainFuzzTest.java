// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Fuzzes the validation of chains. {@code -Dkvorum.seed} and {@code -Dkvorum.inputs} choose other and more chains. */
@Tag("full")
final class ChainFuzzTest {
    @Test
    @Needs(Program.ETCD)
    void randomChainsGetTheVerdictOfEtcd(@TempDir Path ownFiles, @TempDir Path etcdFiles) throws Exception {
        var chains = ChainCases.random(Long.getLong("kvorum.seed", 1), Integer.getInteger("kvorum.inputs", 500));
        var differences = new ArrayList<String>();
        int accepted = 0;
        try (var etcd = new EtcdVerdicts(etcdFiles, Program.ETCD.path().getParent(), chains.values());
                var own = new OwnVerdicts(ownFiles, TlsProvider.AUTO, chains.values())) {
            for (var chain : chains.entrySet()) {
                var probe = new Probe(chain.getValue().sent());
                var expected = etcd.call(Verdicts.Port.CLIENT, probe, Verdicts.TLS_1_3);
                var actual = own.call(Verdicts.Port.CLIENT, probe, Verdicts.TLS_1_3);
                if (expected.equals(Probe.ACCEPTED) != actual.equals(Probe.ACCEPTED)) {
                    differences.add(chain.getKey() + ": etcd " + expected + ", here " + actual);
                }
                accepted += expected.equals(Probe.ACCEPTED) ? 1 : 0;
            }
        }
        assertThat(differences).isEmpty();
        assertThat(accepted).as("both verdicts are common").isBetween(chains.size() / 5, chains.size() * 4 / 5);
    }

    @Test
    void noBitOfAChainCanChange() throws Exception {
        var root = Draft.root("root");
        var middle = root.authority("middle");
        var sent = List.of(middle.leaf().encoded(), middle.encoded());
        var trusted = new CertificatePool(List.of(Certificate.parse(root.encoded())));
        verify(sent, trusted);
        for (var der : sent) {
            for (int bit = 0; bit < 8 * der.length; bit++) {
                der[bit / 8] ^= (byte) (1 << (bit % 8));
                assertThatThrownBy(() -> verify(sent, trusted), "bit %d of %d bytes", bit, der.length)
                        .isInstanceOf(CertificateException.class);
                der[bit / 8] ^= (byte) (1 << (bit % 8));
            }
        }
    }

    private static void verify(List<byte[]> sent, CertificatePool trusted) throws CertificateException {
        var chain = new ArrayList<Certificate>();
        for (var der : sent) {
            chain.add(Certificate.parse(der.clone()));
        }
        ChainSearch.verify(chain, trusted, ChainSearch.CLIENT, Instant.parse("2030-01-01T00:00:00Z"));
    }
}
