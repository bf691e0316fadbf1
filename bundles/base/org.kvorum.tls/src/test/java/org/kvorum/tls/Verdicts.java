// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Presents all cases to one implementation, and collects a table of its verdicts: {@code ok}, or the alert with which
 * it refuses.
 */
abstract class Verdicts implements AutoCloseable {
    static final String ALLOWED_HOST = "a.b.test";
    static final String REFUSED = "refused";
    static final String TLS_1_2 = "TLSv1.2";
    static final String TLS_1_3 = "TLSv1.3";
    static final Map<String, ChainCases.Chain> CHAINS = ChainCases.all();

    /** The ports of a server that verify their callers. */
    enum Port {
        CLIENT,
        PEER,
        /** A client port that allows only {@link #ALLOWED_HOST}. */
        NAMED,
        /** A client port with a revocation list. */
        REVOKING,
        /** A client port that asks for no certificate, and whose own files change. */
        OPEN
    }

    final Path directory;
    final Path certificate;
    final Path key;
    final Path authorities;
    final Path revocations;
    final Path changingCertificate;
    final Path changingKey;

    /** The verdicts by {@code case | column}. */
    private final Map<String, String> table = new LinkedHashMap<>();

    /** @param chains those whose roots the servers trust */
    Verdicts(Path directory, Collection<ChainCases.Chain> chains) throws Exception {
        this.directory = directory;
        certificate = write("own.pem", FileCases.LEAF.pem());
        key = write("own.key", FileCases.LEAF.keyPem());
        changingCertificate = write("changing.pem", FileCases.LEAF.pem());
        changingKey = write("changing.key", FileCases.LEAF.keyPem());
        var roots = chains.stream().flatMap(chain -> chain.trusted().stream());
        authorities =
                write("ca.pem", FileCases.ROOT.pem() + roots.map(Draft::pem).collect(Collectors.joining()));
        var list = new X509v2CRLBuilder(new X500Name("CN=another authority"), Date.from(Instant.EPOCH))
                .addCRLEntry(BigInteger.TWO, Date.from(Instant.EPOCH), 0)
                .build(new JcaContentSignerBuilder("SHA256withRSA")
                        .build(FileCases.LEAF.keys().getPrivate()));
        revocations = Files.write(directory.resolve("crl.der"), list.getEncoded());
    }

    /** Writes a file that is old enough for a server to read it only once. */
    final Path write(String name, String text) throws IOException {
        return Files.setLastModifiedTime(Files.writeString(directory.resolve(name), text), FileTime.fromMillis(0));
    }

    /** Returns the verdict on a caller. */
    abstract String call(Port port, Probe probe, String version, String... suites) throws Exception;

    /** Returns the verdict on a peer that it connects to by a host. */
    abstract String dial(String host, Probe probe) throws Exception;

    /** Makes {@link Port#OPEN} use the changed files, and returns false if it refuses them at once. */
    abstract boolean reload() throws Exception;

    /** Returns whether a client accepts a server with a file of authorities. */
    abstract boolean trusts(Path file, Probe probe) throws Exception;

    @Override
    public abstract void close() throws IOException;

    /** Returns the verdicts on the callers of the client port. */
    final Map<String, String> ofClients() throws Exception {
        for (var entry : CHAINS.entrySet()) {
            var probe = new Probe(entry.getValue().sent());
            put("client", entry.getKey(), call(Port.CLIENT, probe, TLS_1_3));
            if (entry.getKey().matches("leaf: (key|.*usage|.*Encipher|no subject|expired|negative|SHA-1).*")) {
                put("client 1.2", entry.getKey(), call(Port.CLIENT, probe, TLS_1_2));
            }
            if (entry.getKey().matches("leaf: (also dns|only the common).*")) {
                put("allowed host", entry.getKey(), call(Port.NAMED, probe, TLS_1_3));
            }
        }
        put(
                "client",
                "no certificate",
                call(Port.CLIENT, new Probe(List.of()), TLS_1_3).equals(Probe.ACCEPTED));
        for (int leaf : new int[] {2, 3}) {
            for (int middle : new int[] {2, 3}) {
                var issuer = FileCases.ROOT.authority("middle").serial(BigInteger.valueOf(middle));
                var probe = new Probe(List.of(issuer.leaf().serial(BigInteger.valueOf(leaf)), issuer));
                put(
                        "client",
                        "serials " + leaf + " and " + middle + ", 2 revoked",
                        call(Port.REVOKING, probe, TLS_1_3).equals(Probe.ACCEPTED));
            }
        }
        return table;
    }

    /** Returns the verdicts on the server's own files, and on cipher suites. */
    final Map<String, String> ofOwnFiles() throws Exception {
        for (var entry : FileCases.servers().entrySet()) {
            boolean loaded = serve(entry.getValue());
            for (var version : List.of(TLS_1_3, TLS_1_2)) {
                put(
                        "serves " + version.substring(4),
                        "files: " + entry.getKey(),
                        loaded && call(Port.OPEN, new Probe(List.of()), version).equals(Probe.ACCEPTED));
            }
        }
        suites();
        return table;
    }

    private boolean serve(FileCases.Pair files) throws Exception {
        write("changing.pem", files.certificate());
        write("changing.key", files.key());
        return reload();
    }

    private void suites() throws Exception {
        for (var exchange : List.of("ECDHE_ECDSA", "ECDHE_RSA", "DHE_RSA", "RSA")) {
            var own = FileCases.ROOT.leaf().key(exchange.endsWith("ECDSA") ? "secp256r1" : "RSA/2048");
            assertThat(serve(new FileCases.Pair(own.pem(), own.keyPem()))).isTrue();
            for (var cipher : List.of(
                    "AES_128_GCM_SHA256",
                    "AES_256_GCM_SHA384",
                    "AES_128_CBC_SHA",
                    "AES_256_CBC_SHA",
                    "AES_128_CBC_SHA256",
                    "CHACHA20_POLY1305_SHA256")) {
                var suite = "TLS_" + exchange + "_WITH_" + cipher;
                if (!suite.startsWith("TLS_RSA_WITH_CHACHA20")) {
                    put(
                            "serves 1.2",
                            suite,
                            call(Port.OPEN, new Probe(List.of()), TLS_1_2, suite)
                                    .equals(Probe.ACCEPTED));
                }
            }
        }
    }

    /** Returns the verdicts of the peer port, and those on the servers that it connects to. */
    final Map<String, String> ofPeersAndServers() throws Exception {
        for (var entry : CHAINS.entrySet()) {
            var probe = new Probe(entry.getValue().sent());
            put("peer", entry.getKey(), call(Port.PEER, probe, TLS_1_3));
            put("dials address", entry.getKey(), dial("127.0.0.1", probe));
            if (entry.getKey().matches("leaf: only.*|ordinary")) {
                put("dials name", entry.getKey(), dial("localhost", probe));
            }
        }
        for (var entry : FileCases.authorities().entrySet()) {
            put(
                    "trusts",
                    "authorities: " + entry.getKey(),
                    trusts(write("file.pem", entry.getValue()), new Probe(List.of(FileCases.LEAF))));
        }
        return table;
    }

    private void put(String column, String name, boolean accepted) {
        put(column, name, accepted ? Probe.ACCEPTED : REFUSED);
    }

    private void put(String column, String name, String verdict) {
        table.put(name + " | " + column, verdict);
    }
}
