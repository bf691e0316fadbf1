// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.warmup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * A list of the classes that common requests need. A start initializes them first, because the JVM compiles a method of
 * its ahead-of-time cache as soon as all classes that the method uses are initialized. So the code for requests is
 * compiled while the framework starts, and not while the first clients wait.
 */
public final class EarlyClasses {
    private static final String BEFORE_NAME = " Initializing '";

    /** No request passes through these. */
    private static final List<String> IGNORED = List.of("org.apache.felix.", "org.osgi.", "org.kvorum.launcher.");

    private EarlyClasses() {}

    /**
     * Writes the classes that this JVM has initialized so far, in the same order.
     *
     * @param log the output of {@code -Xlog:class+init}
     */
    static void write(Path log, Path list) throws IOException {
        var names = new ArrayList<String>();
        for (var line : Files.readAllLines(log)) {
            int at = line.indexOf(BEFORE_NAME);
            int end = line.indexOf('\'', at + BEFORE_NAME.length());
            if (at >= 0 && end >= 0) {
                names.add(line.substring(at + BEFORE_NAME.length(), end).replace('/', '.'));
            }
        }
        names.removeIf(name -> isGenerated(name) || IGNORED.stream().anyMatch(name::startsWith));
        Files.write(list, names);
    }

    private static boolean isGenerated(String name) {
        return name.contains("+0x") || name.contains(".$Proxy") || name.contains("$Species_");
    }

    /**
     * Initializes the classes of a list. Call this after the system properties are set, because classes read them only
     * once; and before other threads start, because two threads that initialize classes in a different order can
     * deadlock.
     *
     * <p>Stops at the first failure, which only costs time: the list is not for this machine then, for example because
     * a native library cannot be loaded.
     */
    public static void initialize(Path list) {
        try {
            for (var name : Files.readAllLines(list)) {
                Class.forName(name);
            }
        } catch (IOException | ClassNotFoundException | LinkageError e) {
            LoggerFactory.getLogger(EarlyClasses.class)
                    .atInfo()
                    .addKeyValue("error", e)
                    .log("failed to preload some classes; the first requests will be slower");
        }
    }
}
