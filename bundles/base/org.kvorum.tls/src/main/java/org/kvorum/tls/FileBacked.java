// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ConsumerType;
import org.slf4j.LoggerFactory;

/**
 * A value that is made from files, and made again after one of them has changed. Reads files, so event loops must not
 * call it.
 */
public final class FileBacked<T> {
    /**
     * A file can change twice within the resolution of its time stamp. So a file that has just changed is read again
     * until its time stamp is this old.
     */
    private static final Duration SETTLED = Duration.ofSeconds(2);

    static final String INVALID = "the changed TLS files are invalid; continuing with the previous ones";

    private final Consumer<Optional<String>> onReload;
    private final List<String> names;
    private final Maker<T> maker;
    private final InstantSource clock;

    private List<Stamp> stamps;
    private FileContents contents;
    private T value;

    /** Makes the value from the contents of the files. */
    @ConsumerType
    @FunctionalInterface
    public interface Maker<T> {
        /** Makes the value; fails if a file is missing or not valid. */
        T make(FileContents contents) throws IOException, GeneralSecurityException;
    }

    /**
     * Reads the files for the first time.
     *
     * @param names the names of the files
     * @throws IOException if a file cannot be read, or the value cannot be made from the contents
     */
    public FileBacked(List<String> names, Maker<T> maker, InstantSource clock) throws IOException {
        this(names, maker, clock, error -> Log.reloaded(names, error));
    }

    /** Reads the files for the first time. {@code onReload} receives the error of each reload, if there is one. */
    public FileBacked(List<String> names, Maker<T> maker, InstantSource clock, Consumer<Optional<String>> onReload)
            throws IOException {
        this.onReload = onReload;
        this.names = names;
        this.maker = maker;
        this.clock = clock;
        this.stamps = stamps();
        this.contents = FileContents.read(names);
        try {
            this.value = maker.make(contents);
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the value for the files as they are now. If they are not valid, returns the last value that was. */
    public synchronized T current() {
        var now = stamps();
        if (now.equals(stamps) && now.stream().allMatch(this::isSettled)) {
            return value;
        }
        stamps = now;
        var read = FileContents.read(names);
        if (read.equals(contents)) {
            return value;
        }
        contents = read;
        try {
            value = maker.make(read);
            onReload.accept(Optional.empty());
        } catch (IOException | GeneralSecurityException e) {
            onReload.accept(Optional.of(String.valueOf(e.getMessage())));
        }
        return value;
    }

    private boolean isSettled(Stamp stamp) {
        return stamp.changed().toInstant().isBefore(clock.instant().minus(SETTLED));
    }

    private List<Stamp> stamps() {
        return names.stream().map(Stamp::of).toList();
    }

    /** A class of its own, because a client has no SLF4J. */
    private static final class Log {
        static void reloaded(List<String> names, Optional<String> error) {
            var log = LoggerFactory.getLogger(FileBacked.class);
            if (error.isEmpty()) {
                log.atInfo().addKeyValue("files", names).log("reloaded changed TLS files");
            } else {
                log.atError()
                        .addKeyValue("files", names)
                        .addKeyValue("error", error.get())
                        .log(INVALID);
            }
        }
    }

    /** The properties of a file that show a change without reading the file. */
    private record Stamp(FileTime changed, long size, String identity) {
        private static final Stamp MISSING = new Stamp(FileTime.fromMillis(0), -1, "");

        static Stamp of(String name) {
            try {
                var attributes = Files.readAttributes(Path.of(name), BasicFileAttributes.class);
                return new Stamp(
                        attributes.lastModifiedTime(), attributes.size(), String.valueOf(attributes.fileKey()));
            } catch (IOException e) {
                return MISSING;
            }
        }
    }
}
