// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import org.apache.felix.service.command.Process;
import org.apache.felix.service.threadio.ThreadIO;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.text.Utf8;

/**
 * Keeps the bytes of the lines that pass Felix's {@code grep}. That command drops carriage returns and replaces what is
 * not UTF-8, so a pipe into {@code put} would store another value. It gets such bytes as private-use characters.
 */
final class ExactLines {
    private static final int PRIVATE = 0x10FF00;

    private ExactLines() {}

    /** Runs a filter on the streams of the current statement. */
    static @Nullable Object filter(ThreadIO streams, Callable<@Nullable Object> command) throws Exception {
        var process = Process.Utils.current();
        var out = new PrintStream(process.out(), true, StandardCharsets.UTF_8) {
            @Override
            public void println(String line) {
                writeBytes(restored(line + "\n"));
            }
        };
        streams.setStreams(new EscapedInput(process.in()), out, process.err());
        try {
            return command.call();
        } finally {
            streams.close();
        }
    }

    private static byte[] escaped(byte[] line) {
        var text = new StringBuilder();
        Utf8.text(ByteString.copyFrom(line)).codePoints().forEach(character -> {
            if (character == '\r' || character >= PRIVATE || Character.getType(character) == Character.SURROGATE) {
                Utf8.bytes(Character.toString(character))
                        .forEach(each -> text.appendCodePoint(PRIVATE + (each & 0xff)));
            } else {
                text.appendCodePoint(character);
            }
        });
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] restored(String line) {
        var bytes = ByteString.newOutput();
        line.codePoints().forEach(character -> {
            var encoded = character >= PRIVATE
                    ? new byte[] {(byte) (character - PRIVATE)}
                    : Character.toString(character).getBytes(StandardCharsets.UTF_8);
            bytes.write(encoded, 0, encoded.length);
        });
        return bytes.toByteString().toByteArray();
    }

    /** Returns at most one line for each read, so that the events of a watch pass at once. */
    private static final class EscapedInput extends InputStream {
        private final InputStream in;
        private InputStream line = InputStream.nullInputStream();

        EscapedInput(InputStream in) {
            this.in = new BufferedInputStream(in);
        }

        @Override
        public int read() throws IOException {
            return line().read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return length == 0 ? 0 : line().read(bytes, offset, length);
        }

        private InputStream line() throws IOException {
            if (line.available() == 0) {
                line = new ByteArrayInputStream(escaped(Lines.bytes(in, Integer.MAX_VALUE)));
            }
            return line;
        }
    }
}
