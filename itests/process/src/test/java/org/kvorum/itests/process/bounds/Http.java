// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A request to the JSON gateway or the console. */
final class Http implements Responses {
    private final Socket socket;
    private final DataInputStream in;
    private final boolean isWatch;
    private @Nullable JsonReader reader;

    /** Sends a POST, or a GET if there is no body. */
    Http(int port, String path, @Nullable String body) throws IOException {
        isWatch = path.equals("/v3/watch");
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 17));
        var request = (body == null ? "GET " : "POST ") + path + " HTTP/1.1\r\nHost: 127.0.0.1:" + port
                + "\r\nConnection: close\r\nKvorum-Console: 1\r\nContent-Type: application/json\r\n"
                + (body == null ? "\r\n" : "Content-Length: " + body.length() + "\r\n\r\n" + body);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    }

    private InputStream body() throws IOException {
        var status = line();
        boolean chunked = false;
        for (var header = line(); !header.isEmpty(); header = line()) {
            chunked |= header.equalsIgnoreCase("Transfer-Encoding: chunked");
        }
        var body = chunked ? new Chunks() : in;
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new Refusal(status + ": " + new String(body.readAllBytes(), StandardCharsets.UTF_8).strip());
        }
        return body;
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    /** Returns a small response. */
    JsonObject json() throws IOException {
        return JsonParser.parseString(new String(body().readAllBytes(), StandardCharsets.UTF_8))
                .getAsJsonObject();
    }

    @Override
    public boolean next(Tally tally) throws IOException {
        if (reader == null) {
            reader = new JsonReader(new InputStreamReader(body(), StandardCharsets.UTF_8));
            reader.setStrictness(Strictness.LENIENT);
        }
        if (reader.peek() == JsonToken.END_DOCUMENT) {
            return false;
        }
        tally.add(reader, "");
        if (tally.count("error") > 0) {
            throw new Refusal(tally.reason());
        }
        return true;
    }

    @Override
    public void awaitFirstByte() throws IOException {
        var unused = body().read();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private final class Chunks extends InputStream {
        private int unread;
        private boolean ended;

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] to, int offset, int lengthMax) throws IOException {
            if (unread == 0 && !ended) {
                var size = line();
                unread = Integer.parseInt(size.isEmpty() ? line() : size, 16);
                ended = unread == 0;
            }
            int length = Math.min(unread, lengthMax);
            in.readFully(to, offset, length);
            unread -= length;
            if (isWatch && unread == 0 && length > 0) {
                assertThat((char) to[offset + length - 1])
                        .as("a chunk ends with a message")
                        .isEqualTo('\n');
            }
            return ended ? -1 : length;
        }
    }
}
