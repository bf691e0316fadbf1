// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.kvorum.bench.compare.Narrator;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.FillLoad;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.Values;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "fill",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Writes keys to a running member, 100 in a transaction. The script `capacity` uses it.")
final class FillCommand implements Callable<Integer> {

    private static final int CLIENTS = 4;
    private static final int BATCH = 100;

    @Option(names = "--endpoint", paramLabel = "URL", description = "The member, without TLS")
    private URI endpoint = URI.create("http://127.0.0.1:2379");

    @Option(names = "--key-space", paramLabel = "N", description = "Number of keys")
    private long keySpace = 100_000;

    @Option(names = "--key-prefix", paramLabel = "TEXT", description = "Prefix of the keys, before ten digits")
    private String keyPrefix = "bench/";

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Size of each value, random bytes")
    private int valueSize = 256;

    @Option(names = "--lease", paramLabel = "ID", description = "Attaches the keys to this lease; in decimal")
    private long lease;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before the call
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        FillLoad load = new FillLoad(new Keys(keyPrefix, keySpace), new Values(valueSize, keySpace), BATCH, lease);
        Narrator progress = new Narrator(spec.commandLine().getErr());
        var member = new InetSocketAddress(endpoint.getHost(), endpoint.getPort());
        try (Engine engine = Engine.open(List.of(member), 1, Optional::empty, progress)) {
            Result result = engine.run(load, Plan.ofTotal(CLIENTS, load.operations()));
            progress.note(result.operations() + " transactions");
            result.errors().forEach((status, count) -> progress.note(count + " times " + status));
            return result.errors().isEmpty() ? 0 : 1;
        }
    }
}
