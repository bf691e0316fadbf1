// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Explains why a file could not be used. Java's exceptions often contain only the name of the file, and the reason is
 * the name of their class.
 */
public final class FileFailure {
    private FileFailure() {}

    /** Returns the reason as Linux reports it, such as {@code permission denied}. */
    public static String reason(Exception failure) {
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        // Netty gives no message for a missing Unix socket.
        if (failure instanceof NoSuchFileException
                || (failure instanceof FileNotFoundException && failure.getMessage() == null)) {
            return "no such file or directory";
        }
        if (failure instanceof NotDirectoryException) {
            return "not a directory";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "file exists";
        }
        if (failure instanceof DirectoryNotEmptyException) {
            return "directory not empty";
        }
        var text = failure instanceof FileSystemException system ? system.getReason() : failure.getMessage();
        return text == null ? failure.toString() : text;
    }

    /** Returns the reason with the file in front of it, if the exception contains one. */
    public static String text(IOException failure) {
        var file = failure instanceof FileSystemException system ? system.getFile() : null;
        return file == null ? reason(failure) : file + ": " + reason(failure);
    }
}
