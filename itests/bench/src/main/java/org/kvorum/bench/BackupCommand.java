// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import org.kvorum.bench.compare.Backups;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Loads;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.h2.Security;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "backup",
        description =
                "The time of a restore until the member serves. Both servers restore a snapshot of the same data, and"
                        + " Kvorum also its backup. kvorumctl and kvorumutl must be in the directory of --kvorum; etcdctl and etcdutl in that of --etcd.")
final class BackupCommand extends CompareCommands.Base {
    private static final int FILL_BATCH = 100;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "3", description = "Rounds. Default: ${DEFAULT-VALUE}")
    private int rounds;

    @Option(
            names = "--key-space",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Number of keys in the snapshot that is restored. Default: ${DEFAULT-VALUE}")
    private long keySpace;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            defaultValue = "1000",
            description = "Size of their values. Default: ${DEFAULT-VALUE}")
    private int valueBytes;

    @Option(
            names = "--log-entries",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Number of puts after the snapshot. Default: ${DEFAULT-VALUE}")
    private long logEntries;

    @Override
    int rounds() {
        return rounds;
    }

    @Override
    Loads loads() {
        return new Loads(keySpace, valueBytes, FILL_BATCH, Duration.ZERO, Duration.ZERO);
    }

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        if (members() != 1 || Security.tls() != null) {
            throw new IOException("backup measures one member without TLS");
        }
        return comparison.backups(new Backups(logEntries));
    }
}
