// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.text.TextFiles;
import org.kvorum.tls.FileBacked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the file with limits, and again after each change. Thread-safe. */
final class LimitsFile {
    private static final Logger LOG = LoggerFactory.getLogger(LimitsFile.class);
    private static final Duration CHECK = Duration.ofSeconds(2);

    private final Consumer<Limits> user;
    private final Environment environment;
    private @Nullable EventLoop loop;
    private String name = "";
    private @Nullable FileBacked<Limits> content;
    private @Nullable Cancellable nextCheck;

    /**
     * Creates the object without a file.
     *
     * @param user receives the limits at first, and then every two seconds
     */
    LimitsFile(Consumer<Limits> user, Environment environment) {
        this.user = user;
        this.environment = environment;
    }

    /**
     * Begins to use a file.
     *
     * @param file the name; empty for no limits
     * @throws UncheckedIOException if it is not valid; then nothing changes
     */
    synchronized void open(String file) {
        if (file.equals(name)) {
            return;
        }
        content = file.isEmpty() ? null : read(file);
        name = file;
        apply();
    }

    /** Uses another file. If it is not valid, logs an error and continues with the current one. */
    void change(String file) {
        try {
            open(file);
        } catch (UncheckedIOException e) {
            LOG.error("{}; the previous limits stay in use", e.getMessage());
        }
    }

    private FileBacked<Limits> read(String file) {
        try {
            return new FileBacked<>(
                    List.of(file),
                    contents -> Limits.parse(file, TextFiles.decode(file, contents.of(file))),
                    environment.clock(),
                    error -> logReload(file, error));
        } catch (IOException e) {
            throw new UncheckedIOException("--limits-file: " + e.getMessage(), e);
        }
    }

    private static void logReload(String file, Optional<String> error) {
        var line = error.isEmpty() ? LOG.atInfo() : LOG.atError().addKeyValue("error", error.get());
        line.addKeyValue("file", file)
                .log(
                        error.isEmpty()
                                ? "reloaded the limits file"
                                : "the changed limits file is invalid; continuing with the previous limits");
    }

    /** Applies the file as it is now, and again after a while. */
    private synchronized void apply() {
        if (nextCheck != null) {
            nextCheck.cancel();
        }
        var now = content;
        user.accept(now == null ? Limits.NONE : now.current());
        if (now != null) {
            if (loop == null) {
                loop = environment.newEventLoop(
                        "kvorum-limits", failure -> LOG.error("the limits file is no longer reloaded", failure));
            }
            nextCheck = loop.schedule(CHECK, this::apply);
        }
    }

    /** Stops polling for changes. */
    void close() {
        EventLoop closing;
        synchronized (this) {
            closing = loop;
        }
        if (closing != null) {
            closing.close();
        }
    }
}
