// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.engines;

import java.util.Arrays;
import java.util.Map;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.storage.StorageEngine;

/**
 * The main class of the virtual machine that runs one engine. Arguments: the engine's class, then those of the
 * workload. Prints one figure on each line.
 */
final class EngineProcess {
    /** The engines of this project. Their class names are not part of any interface, so they are listed only here. */
    static final Map<String, String> KNOWN = Map.of(
            "xodus", "org.kvorum.storage.xodus.XodusEngine",
            "rocksdb", "org.kvorum.storage.rocksdb.RocksEngine",
            "bbolt", "org.kvorum.storage.bbolt.BboltEngine",
            "memory", "org.kvorum.storage.memory.MemoryEngine");

    private EngineProcess() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
        var engine = DatabaseEngine.on(
                Class.forName(arguments[0])
                        .asSubclass(StorageEngine.class)
                        .getConstructor()
                        .newInstance(),
                new SystemEnvironment().disk());
        var workload = Workload.of(Arrays.asList(arguments).subList(1, arguments.length));
        new EngineRun(engine, workload)
                .measure()
                .forEach((figure, value) -> System.out.println(figure.name() + "=" + value));
    }
}
