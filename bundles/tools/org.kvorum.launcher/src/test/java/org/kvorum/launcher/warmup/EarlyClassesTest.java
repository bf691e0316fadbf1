// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EarlyClassesTest {
    private static final List<String> INITIALIZED = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void theListHasTheInitializedClassesThatCanBeFoundByName() throws Exception {
        var log = Files.writeString(directory.resolve("log"), """
                Start class verification for: org.kvorum.raft.Raft
                1 Initializing 'org/kvorum/raft/Raft' (0x000000002f000a00) by thread "main"
                2 Initializing 'org/kvorum/raft/Raft$$Lambda+0x000000002f040400'(no method) (0x000000002f040400) by thread "main"
                3 Initializing 'jdk/proxy1/$Proxy0' (0x000000002f000c00) by thread "main"
                4 Initializing 'org/apache/felix/framework/Felix' (0x000000002f000d00) by thread "main"
                5 Initializing 'java/util/TreeMap$Entry'(no method) (0x000000002f000e00) by thread "main"
                6 Initializing 'java/ut""");

        EarlyClasses.write(log, directory.resolve("list"));

        assertThat(directory.resolve("list")).hasContent("org.kvorum.raft.Raft\njava.util.TreeMap$Entry");
    }

    @Test
    void classesAreInitializedUntilOneFails() throws Exception {
        var names = List.of(First.class.getName(), Failing.class.getName(), Last.class.getName());

        EarlyClasses.initialize(Files.write(directory.resolve("list"), names));

        assertThat(INITIALIZED).containsExactly("first");
    }

    private static final class First {
        static {
            INITIALIZED.add("first");
        }
    }

    private static final class Failing {
        static {
            System.loadLibrary("missing");
        }
    }

    private static final class Last {
        static {
            INITIALIZED.add("last");
        }
    }
}
