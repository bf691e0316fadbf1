// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.helpers.BasicMDCAdapter;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The SLF4J provider. The launcher sets the system properties {@code kvorum.log.level}, {@code kvorum.log.outputs},
 * {@code kvorum.log.format} and {@code kvorum.log.rotation} before the first use, because SLF4J cannot pass settings to
 * its provider. The start script sets {@code kvorum.log.journal} if standard error needs the priorities of the journal.
 */
public final class LineLogProvider implements SLF4JServiceProvider {
    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter contexts = new BasicMDCAdapter();
    private final LineLog log;
    private final LineLoggers factory;

    /** Called once by SLF4J. */
    public LineLogProvider() {
        var outputs = new ArrayList<LogOutput>();
        for (var name : System.getProperty("kvorum.log.outputs", "default").split(",", -1)) {
            outputs.add(output(name, System.getProperty("kvorum.log.rotation", "")));
        }
        var levels = LoggerLevels.parse(System.getProperty("kvorum.log.level", "info"));
        boolean console = System.getProperty("kvorum.log.format", "json").equals("console");
        log = new LineLog(
                levels.root(), console ? LineFormat.CONSOLE : LineFormat.JSON, outputs, InstantSource.system());
        log.levels(levels);
        factory = new LineLoggers(log);
    }

    /** Opens a stream without a buffer, so that no line is lost when the process exits. */
    private static LogOutput output(String name, String rotation) {
        return switch (name) {
            case "stdout" -> LogOutput.of(new FileOutputStream(FileDescriptor.out));
            case "", "default", "stderr" -> error();
            // systemd writes the standard error of a unit to its journal
            case "systemd/journal" ->
                System.getenv("JOURNAL_STREAM") == null
                        ? error()
                        : LogOutput.journal(new FileOutputStream(FileDescriptor.err));
            default -> file(Path.of(name), rotation);
        };
    }

    private static LogOutput error() {
        var stream = new FileOutputStream(FileDescriptor.err);
        return Boolean.getBoolean("kvorum.log.journal") ? LogOutput.journal(stream) : LogOutput.of(stream);
    }

    private static LogOutput file(Path path, String rotation) {
        try {
            return LogOutput.of(
                    rotation.isEmpty()
                            ? Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                            : LogBackups.open(path, rotation, InstantSource.system()));
        } catch (IOException e) {
            // The launcher could open the file before. If it is gone now, write to standard error, so that the log is
            // not lost.
            return error();
        }
    }

    @Override
    public void initialize() {
        // In the JVM of an application, java.util.logging belongs to the application.
        if (Boolean.getBoolean("kvorum.standalone")) {
            new JulHandler(log).install();
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return factory;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return contexts;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }
}
