// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.kvorum.cli.CommandFailure;

/**
 * A buffered output for strings and bytes, written by {@link #flush()}. Thread-safe; synchronize on it to keep several
 * lines together.
 */
public final class BufferedOutput {
    private final OutputStream stream;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

    public BufferedOutput(OutputStream stream) {
        this.stream = stream;
    }

    public synchronized BufferedOutput line(String text) {
        return text(text).text("\n");
    }

    /** Appends a line, and flushes. */
    public synchronized void print(String line) {
        line(line).flush();
    }

    public synchronized BufferedOutput line(ByteString bytes) {
        return bytes(bytes).text("\n");
    }

    public synchronized BufferedOutput text(String text) {
        pending.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    public synchronized BufferedOutput bytes(ByteString bytes) {
        try {
            bytes.writeTo(pending);
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return this;
    }

    /** Writes the buffer to the stream. */
    public synchronized void flush() {
        try {
            pending.writeTo(stream);
            pending.reset();
            stream.flush();
        } catch (IOException failure) {
            pending.reset();
            throw CommandFailure.ofOutput(failure);
        }
    }
}
