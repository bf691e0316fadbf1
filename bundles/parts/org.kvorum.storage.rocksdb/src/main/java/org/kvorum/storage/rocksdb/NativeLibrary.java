// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.kvorum.spi.storage.StorageException;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads the native library of RocksDB from a temporary file, and deletes the file immediately. RocksDB's own loader
 * deletes it only when the process exits normally.
 */
final class NativeLibrary {
    /** The system property with the checksum of the library that this process has loaded, by any class loader. */
    private static final String LOADED = "kvorum.rocksdb.library";

    private NativeLibrary() {}

    /**
     * Loads the library, unless this class loader has it. Thread-safe; blocks.
     *
     * @throws StorageException if that is impossible; the message says what to do
     */
    static synchronized void load() {
        if (RocksDB.rocksdbVersion() != null) {
            return;
        }
        var temporary = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            // the name for which RocksDB looks in a directory
            var name = Environment.getJniLibraryFileName("rocksdbjni");
            loadThrough(Files.createTempDirectory(temporary, "kvorum-rocksdb").toAbsolutePath(), name);
        } catch (UnsupportedOperationException e) {
            // RocksDB has no name for a library of this platform.
            throw unsupported();
        } catch (IOException | UnsatisfiedLinkError e) {
            throw new StorageException(
                    "cannot load the native library of the storage engine rocksdb (" + e + "): it needs libstdc++, and "
                            + temporary + " must be writable and not mounted with noexec; choose another directory with"
                            + " KVORUM_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY",
                    e);
        }
        keepUntilExit();
    }

    private static void loadThrough(Path directory, String name) throws IOException {
        var file = directory.resolve(name);
        try {
            var checksum = unpack(file);
            // Two copies of the library in a process share some of their static data, so they must be equal.
            if (!System.getProperty(LOADED, checksum).equals(checksum)) {
                throw new StorageException("this process has loaded a different version of RocksDB: restart it");
            }
            RocksDB.loadLibrary(List.of(directory.toString()));
            System.setProperty(LOADED, checksum);
        } finally {
            Files.deleteIfExists(file);
            Files.delete(directory);
        }
    }

    /** Writes the library for this platform to the file, and returns its checksum. */
    private static String unpack(Path file) throws IOException {
        try (var library = RocksDB.class.getResourceAsStream("/" + Environment.getJniLibraryFileName("rocksdb"))) {
            if (library == null) {
                throw unsupported();
            }
            var checksum = new CRC32C();
            Files.copy(new CheckedInputStream(library, checksum), file);
            return Long.toHexString(checksum.getValue());
        }
    }

    private static StorageException unsupported() {
        return new StorageException("the storage engine rocksdb has no native library for "
                + System.getProperty("os.name") + " on " + System.getProperty("os.arch")
                + ": it runs on Linux with x86-64 or ARM64, and on macOS with ARM64; choose another engine");
    }

    /**
     * The JVM unloads a library with its class loader, as after an update of the plugin. But every thread that has used
     * RocksDB calls it again when it exits. A hook that does nothing keeps the class loader alive.
     */
    private static void keepUntilExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {}, "kvorum-rocksdb-library"));
    }
}
