// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.kvorum.text.RotatingFile;

/**
 * The old files of the log. They have the time in their names, as in etcd: {@code kvorum-2026-01-31T12-00-00.000.log}.
 * A dedicated thread compresses and deletes them.
 */
final class LogBackups implements RotatingFile.Backups {
    private static final String TIME = "yyyy-MM-dd'T'HH-mm-ss.SSS";
    private static final String COMPRESSED = ".gz";
    private static final long MEGABYTE = 1 << 20;
    private static final long MEGABYTES_DEFAULT = 100;

    private final Path path;
    private final Rotation rotation;
    private final InstantSource clock;
    private final DateTimeFormatter times;
    private final Object cleaning = new Object();

    /**
     * The limits.
     *
     * @param bytesMax the size at which a file is full
     * @param daysMax after this many days, old files are deleted; 0 for never
     * @param filesMax how many old files are kept; 0 for all
     * @param localTime whether the names of old files contain the local time instead of UTC
     * @param compress whether old files are compressed
     */
    private record Rotation(long bytesMax, long daysMax, long filesMax, boolean localTime, boolean compress) {
        /** Reads the value of {@code --log-rotation-config-json}, which has been checked. */
        static Rotation of(String json) {
            long megabytes = number(json, "maxsize");
            return new Rotation(
                    (megabytes == 0 ? MEGABYTES_DEFAULT : megabytes) * MEGABYTE,
                    number(json, "maxage"),
                    number(json, "maxbackups"),
                    text(json, "localtime").equals("true"),
                    text(json, "compress").equals("true"));
        }

        private static long number(String json, String name) {
            var digits = text(json, name);
            return digits.isEmpty() || digits.equals("null") ? 0 : Long.parseLong(digits);
        }

        private static String text(String json, String name) {
            var value = Pattern.compile("\"" + name + "\"\\s*:\\s*(\\w+)", Pattern.CASE_INSENSITIVE)
                    .matcher(json);
            return value.find() ? value.group(1).toLowerCase(Locale.ROOT) : "";
        }
    }

    private LogBackups(Path path, Rotation rotation, InstantSource clock) {
        this.path = path;
        this.rotation = rotation;
        this.clock = clock;
        this.times = DateTimeFormatter.ofPattern(TIME, Locale.ROOT)
                .withZone(rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC);
    }

    /** Opens a log file that is rotated as {@code --log-rotation-config-json} says. */
    static RotatingFile open(Path path, String json, InstantSource clock) throws IOException {
        var rotation = Rotation.of(json);
        return new RotatingFile(path, rotation.bytesMax(), false, new LogBackups(path, rotation, clock));
    }

    @Override
    public void add(Path full) throws IOException {
        Files.move(full, full.resolveSibling(name(clock.instant())), StandardCopyOption.REPLACE_EXISTING);
        var cleaner = new Thread(
                () -> {
                    synchronized (cleaning) {
                        clean();
                    }
                },
                "kvorum-log-rotation");
        cleaner.setDaemon(true);
        cleaner.start();
    }

    private String name(Instant time) {
        return start() + times.format(time) + end();
    }

    private String start() {
        var name = String.valueOf(path.getFileName());
        return name.substring(0, name.length() - end().length()) + "-";
    }

    private String end() {
        var name = String.valueOf(path.getFileName());
        int dot = name.lastIndexOf('.');
        return dot < 0 ? "" : name.substring(dot);
    }

    /** An old file and the time in its name. */
    private record Old(Path file, Instant time) {}

    private void clean() {
        try {
            var newestFirst = old();
            var oldest = clock.instant().minus(Duration.ofDays(rotation.daysMax()));
            for (int i = 0; i < newestFirst.size(); i++) {
                var old = newestFirst.get(i);
                boolean tooMany = rotation.filesMax() != 0 && rotation.filesMax() <= i;
                boolean tooOld = rotation.daysMax() != 0 && old.time().isBefore(oldest);
                if (tooMany || tooOld) {
                    Files.deleteIfExists(old.file());
                } else if (rotation.compress() && !old.file().toString().endsWith(COMPRESSED)) {
                    compress(old.file());
                }
            }
        } catch (IOException e) {
            // There is no place to report this; the next rotation tries again.
        }
    }

    private List<Old> old() throws IOException {
        var found = new ArrayList<Old>();
        var directory = path.toAbsolutePath().getParent();
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                var time = time(String.valueOf(file.getFileName()));
                if (time != null) {
                    found.add(new Old(file, time));
                }
            }
        }
        found.sort(Comparator.comparing(Old::time).reversed());
        return found;
    }

    private @Nullable Instant time(String name) {
        var plain = name.endsWith(COMPRESSED) ? name.substring(0, name.length() - COMPRESSED.length()) : name;
        if (!plain.startsWith(start())
                || !plain.endsWith(end())
                || plain.length() <= start().length() + end().length()) {
            return null;
        }
        try {
            return Instant.from(times.parse(plain.substring(start().length(), plain.length() - end().length())));
        } catch (DateTimeParseException e) {
            return null;
        }
    }

    private static void compress(Path file) throws IOException {
        var making = file.resolveSibling(file.getFileName() + COMPRESSED + ".tmp");
        try (var packed = new GZIPOutputStream(Files.newOutputStream(making))) {
            Files.copy(file, packed);
        }
        Files.move(making, file.resolveSibling(file.getFileName() + COMPRESSED), StandardCopyOption.REPLACE_EXISTING);
        Files.delete(file);
    }
}
