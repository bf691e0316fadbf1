// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Turns the errors of RocksDB into the exceptions of the storage SPI. */
final class RocksErrors {
    private static final String DENIED = "Permission denied";

    /** RocksDB can report these errors of the system as corruption, or as an invalid argument. */
    private static final List<String> UNREADABLE =
            List.of(DENIED, "Input/output error", "Too many open files", "Cannot allocate memory", "Stale file handle");

    private RocksErrors() {}

    /** @param action what has failed, such as "read" */
    static StorageException of(String action, Path directory, RocksDBException cause) {
        var message = String.valueOf(cause.getMessage());
        var finding = "cannot " + action + " the store " + directory + " (" + message + ")";
        var code = cause.getStatus() == null
                ? Status.Code.Undefined
                : cause.getStatus().getCode();
        if (code == Status.Code.IOError && message.contains(directory.resolve("LOCK") + ":")) {
            return new StorageException(
                    finding + ": it is locked by another process, or by this one; stop that process first", cause);
        }
        if (UNREADABLE.stream().anyMatch(message::contains)) {
            return ofDisk(finding, cause);
        }
        // Our arguments are always the same, so an invalid one is a database or a column family that is missing.
        boolean corruption = code == Status.Code.Corruption
                || code == Status.Code.InvalidArgument
                || message.contains("No such file or directory");
        return corruption ? new CorruptStoreException(finding, cause) : ofDisk(finding, cause);
    }

    static StorageException of(String action, Path directory, IOException cause) {
        return ofDisk("cannot " + action + " the store " + directory + " (" + cause.getMessage() + ")", cause);
    }

    static StorageException closed(Path directory) {
        return new StorageException("the store " + directory + " is closed, or this view or cursor of it");
    }

    private static StorageException ofDisk(String finding, Exception cause) {
        var advice = finding.contains(DENIED)
                ? "make the member's user the owner of all its files (chown -R)"
                : "check that its disk works and has free space";
        return new StorageException(finding + ": " + advice + ", then restart the member", cause);
    }
}
