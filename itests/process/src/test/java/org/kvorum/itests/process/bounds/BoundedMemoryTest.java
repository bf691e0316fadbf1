// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * With data of three times the heap, no operation ends a process, a small request succeeds after it, and what can be
 * streamed arrives completely. {@link Search} has the cases.
 */
@Tag("full")
@Tag("gate")
@Execution(ExecutionMode.SAME_THREAD)
@Order(2) // it takes minutes on one thread
final class BoundedMemoryTest {
    private static final List<String> SAMPLE = List.of(
            // Most methods without options, and so each new one. Not the small writes: each costs a restart.
            "bbolt/tiny-then-large/grpc/(?!RangeBackup|Observe|Auth|User|Role"
                    + "|Put|LeaseGrant|Member|Lock|Unlock|Campaign|Proclaim|Leader|Resign)\\w+/fast",
            "bbolt/tiny-then-large/grpc/(RangeStream|Txn.*put.ignore_value.repeated)/many",
            "bbolt/tiny-then-large/(gateway/Range|proxy/Range|task/transfer)/slow",
            "bbolt/tiny-then-large/console/(keys|search)/fast",
            "bbolt/leases/gateway/Txn.success.request_range.max_mod_revision.repeated/many",
            "xodus/medium/grpc/Watch.prev_kv.new-deletion/fast",
            "rocksdb/hot-key/grpc/Watch.prev_kv.past-writes/slow");

    @TestFactory
    List<DynamicContainer> noOperationExhaustsTheMemory(@TempDir Path directory) throws IOException {
        var tests = new ArrayList<DynamicContainer>();
        for (var group : Search.select(List.of(Consumers.FAST, Consumers.SLOW, Consumers.MANY), SAMPLE)) {
            var fixture = new Fixture(directory, group.engine(), new Data(group.shape(), 400, 1_000_000));
            tests.add(Search.tests(group, fixture::run, fixture));
        }
        return tests;
    }
}
