// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.compare.ServerKind;
import org.kvorum.bench.h2.Security;
import org.kvorum.bench.kubernetes.Contents;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that store Kubernetes' objects. They use mutual TLS, also between members. */
abstract class PodCommand extends CompareCommands.Base {

    /** More than any run writes, so that no alarm ends it. */
    private static final long QUOTA_BYTES = 100L << 30;

    private static final String JAVA_OPTIONS = "KVORUM_JAVA_OPTS";

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "1", description = "Rounds. Default: ${DEFAULT-VALUE}")
    private int rounds;

    @Mixin
    private EngineOptions engines = new EngineOptions();

    @Option(
            names = "--incompressible",
            description = "Values are random bytes of the same sizes, as encrypted ones are")
    private boolean incompressible;

    @Option(
            names = "--no-tls",
            description =
                    "Use no TLS. Default: mutual TLS for clients and members, all with --certificate or a new one")
    private boolean plain;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description =
                    "Limit Kvorum's heap, and with it its caches, as in 1g. Default: two thirds of the machine's memory")
    private @Nullable String heap;

    private final List<String> tlsArguments = new ArrayList<>();

    @Override
    final int rounds() {
        return rounds;
    }

    final Contents contents() {
        return new Contents(incompressible);
    }

    @Override
    final void secure(@Nullable Path givenCertificate) throws IOException, InterruptedException {
        if (plain) {
            return;
        }
        Path pem = givenCertificate == null ? SelfSigned.create() : givenCertificate;
        Security.useMutualTls(pem);
        Path authority = SelfSigned.withoutKey(pem);
        for (String side : List.of("--", "--peer-")) {
            tlsArguments.add(side + "client-cert-auth");
            tlsArguments.add(side + "cert-file=" + pem);
            tlsArguments.add(side + "key-file=" + pem);
            tlsArguments.add(side + "trusted-ca-file=" + authority);
        }
    }

    @Override
    final List<String> argumentsOfAll() {
        List<String> arguments = new ArrayList<>(tlsArguments);
        arguments.addAll(List.of(ServerKind.QUOTA, Long.toString(QUOTA_BYTES)));
        // As kubeadm sets it.
        arguments.add("--watch-progress-notify-interval=5s");
        return arguments;
    }

    @Override
    final List<ServerKind> variants(ServerKind kvorum) {
        String options = System.getenv().getOrDefault(JAVA_OPTIONS, "");
        ServerKind limited =
                heap == null ? kvorum : kvorum.withVariables(Map.of(JAVA_OPTIONS, options + " -Xmx" + heap));
        return engines.variants(limited);
    }
}
