// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the requests of one HTTP/1.1 connection (RFC 9112), and accepts those that Go's server accepts. It looks at
 * each byte a fixed number of times. Netty's decoder does not: it copies a folded header for each of its lines, and
 * searches an incomplete line from its start after each read.
 *
 * <p>Passes on an {@link HttpRequest}, then any number of {@link HttpContent}, the last of which is a
 * {@link LastHttpContent}. A request has at most one of the headers {@code Content-Length} and
 * {@code Transfer-Encoding}, and it is valid. A {@link BadRequest} may take the place of any part, and is the last
 * message. If a receiver removes this handler, the next one gets the remaining bytes.
 */
public final class RequestDecoder extends ChannelInboundHandlerAdapter {
    /** Go's server allows this much beyond its limit for a head. */
    private static final int SPARE_BYTES = 4096;

    /**
     * A field takes far more memory than the three bytes that it needs on the wire. So a head may have one field for
     * this many bytes of its limit.
     */
    private static final int BYTES_PER_FIELD = 256;

    /** The objects of a field in the heap, approximately. */
    private static final int FIELD_BYTES = 160;

    /** The limit for the line before a chunk, and for all trailers. */
    private static final int LINE_BYTES_MAX = 4096;

    private static final int CHUNK_DIGITS_MAX = 16;
    private static final byte[] NOTHING = {};
    private static final Pattern VERSION = Pattern.compile("HTTP/[0-9]\\.[0-9]");

    private enum Expect {
        REQUEST_LINE,
        FIELD,
        BODY,
        CHUNK_SIZE,
        CHUNK,
        CHUNK_END,
        TRAILER,
        NOTHING_MORE
    }

    private final int headBytesMax;
    private final int fieldsMax;
    private final IntPredicate memory;
    private Expect expect = Expect.REQUEST_LINE;
    private boolean first = true;

    /** The line so far. */
    private byte[] line = NOTHING;

    private int lineLength;

    /** How many bytes the lines of the head, of the size of a chunk, or of the trailers may still have. */
    private int allowed;

    private @Nullable HttpRequest request;
    private int fields;

    /** The last field, which the next line may continue. */
    private String name = "";

    private StringBuilder value = new StringBuilder();
    private long missing;
    private int used;

    /**
     * Creates the decoder of one connection.
     *
     * @param headBytesMax the limit for the request line and the headers together
     * @param memory is notified of each change of the memory for an incomplete head; if it rejects one, the request is
     *     rejected
     */
    public RequestDecoder(int headBytesMax, IntPredicate memory) {
        this.headBytesMax = headBytesMax + SPARE_BYTES;
        this.fieldsMax = headBytesMax / BYTES_PER_FIELD;
        this.allowed = this.headBytesMax;
        this.memory = memory;
    }

    /** Returns how much memory a decoded message uses, approximately. */
    public static int bytes(Object message) {
        int bytes = FIELD_BYTES;
        if (message instanceof HttpRequest head) {
            bytes += head.method().name().length() + head.uri().length();
            for (var field : head.headers()) {
                bytes +=
                        FIELD_BYTES + field.getKey().length() + field.getValue().length();
            }
        }
        return bytes + (message instanceof HttpContent part ? part.content().readableBytes() : 0);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var in = (ByteBuf) message;
        try {
            while (in.isReadable()
                    && expect != Expect.NOTHING_MORE
                    && !ctx.isRemoved()
                    && ctx.channel().isOpen()) {
                if (expect == Expect.BODY || expect == Expect.CHUNK) {
                    content(ctx, in);
                } else if (readLine(in)) {
                    line(ctx);
                }
            }
            if (ctx.isRemoved() && in.isReadable()) {
                ctx.fireChannelRead(in.retain());
            }
            if (ctx.channel().isOpen() && expect != Expect.NOTHING_MORE) {
                count();
            }
        } catch (BadRequest e) {
            expect = Expect.NOTHING_MORE;
            ctx.fireChannelRead(e);
        } finally {
            in.release();
        }
    }

    private void count() throws BadRequest {
        int now = line.length + (request == null ? 0 : headBytesMax - allowed - lineLength + fields * FIELD_BYTES);
        if (now != used && !memory.test(now - used)) {
            throw new BadRequest(503, "too many requests in progress; try again later");
        }
        used = now;
    }

    private void content(ChannelHandlerContext ctx, ByteBuf in) {
        var part = in.readRetainedSlice((int) Math.min(missing, in.readableBytes()));
        missing -= part.readableBytes();
        if (missing == 0 && expect == Expect.BODY) {
            expect(Expect.REQUEST_LINE, headBytesMax);
            ctx.fireChannelRead(new DefaultLastHttpContent(part, EmptyHttpHeaders.INSTANCE));
            return;
        }
        if (missing == 0) {
            expect(Expect.CHUNK_END, 2);
        }
        ctx.fireChannelRead(new DefaultHttpContent(part));
    }

    private void expect(Expect next, int bytesMax) {
        expect = next;
        allowed = bytesMax;
    }

    /** Adds bytes to the line. Returns whether it is complete. */
    private boolean readLine(ByteBuf in) throws BadRequest {
        if (expect == Expect.REQUEST_LINE && lineLength == 0) {
            // Do not wait for the end of a line that cannot be valid, such as the start of TLS.
            byte start = in.getByte(in.readerIndex());
            check(start > ' ' || start == '\r' || start == '\n', "");
        }
        int end = in.bytesBefore((byte) '\n');
        int count = end < 0 ? in.readableBytes() : end + 1;
        if (count > allowed) {
            boolean inHead = expect == Expect.REQUEST_LINE || expect == Expect.FIELD;
            throw inHead ? new BadRequest(431, "") : malformedChunk();
        }
        allowed -= count;
        if (lineLength + count > line.length) {
            line = Arrays.copyOf(line, Math.max(lineLength + count, 2 * line.length));
        }
        in.readBytes(line, lineLength, count);
        lineLength += count;
        return end >= 0;
    }

    private void line(ChannelHandlerContext ctx) throws BadRequest {
        // Shell scripts may end the lines of a head with only a line feed.
        boolean withReturn = lineLength > 1 && line[lineLength - 2] == '\r';
        var text = new String(line, 0, lineLength - (withReturn ? 2 : 1), StandardCharsets.ISO_8859_1);
        lineLength = 0;
        if (line.length > LINE_BYTES_MAX) {
            line = NOTHING;
        }
        switch (expect) {
            case REQUEST_LINE -> requestLine(text);
            case FIELD -> field(ctx, text);
            case TRAILER -> {
                if (text.isEmpty()) {
                    end(ctx);
                } else if (!HttpSyntax.isValue(text) || text.indexOf(':') <= 0) {
                    throw malformedChunk();
                }
            }
            default -> {
                if (!withReturn || text.indexOf('\r') >= 0) {
                    throw malformedChunk();
                }
                chunkLine(text);
            }
        }
    }

    private void requestLine(String text) throws BadRequest {
        if (text.isEmpty()) {
            return;
        }
        var words = text.split(" ", 3);
        var version = words.length < 3 ? "" : words[2];
        if (!VERSION.matcher(version).matches()) {
            throw new BadRequest(400, "", first && !text.contains("HTTP/"));
        }
        first = false;
        check(HttpSyntax.isToken(words[0]) && !words[1].isEmpty(), "");
        check(HttpSyntax.isValue(words[1]) && words[1].indexOf('\t') < 0, "");
        if (version.charAt(5) != '1') {
            throw new BadRequest(505, "unsupported protocol version");
        }
        request = new DefaultHttpRequest(
                version.charAt(7) == '0' ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(words[0]),
                words[1],
                DefaultHttpHeadersFactory.headersFactory().withValidation(false));
        expect = Expect.FIELD;
    }

    private void field(ChannelHandlerContext ctx, String text) throws BadRequest {
        var head = Objects.requireNonNull(request);
        check(HttpSyntax.isValue(text), "");
        if (text.startsWith(" ") || text.startsWith("\t")) {
            check(!name.isEmpty(), "");
            value.append(' ').append(text.trim());
            return;
        }
        if (!name.isEmpty()) {
            head.headers().add(name, value.toString().trim());
            name = "";
            value = new StringBuilder();
        }
        if (text.isEmpty()) {
            request = null;
            fields = 0;
            count();
            begin(ctx, head);
            return;
        }
        int colon = text.indexOf(':');
        check(colon > 0, "");
        name = text.substring(0, colon);
        check(HttpSyntax.isToken(name), "invalid header name");
        value.append(text.substring(colon + 1).trim());
        if (++fields > fieldsMax) {
            throw new BadRequest(431, "more than " + fieldsMax + " headers");
        }
    }

    private void begin(ChannelHandlerContext ctx, HttpRequest head) throws BadRequest {
        var headers = head.headers();
        boolean http10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
        var hosts = headers.getAll(HttpHeaderNames.HOST);
        var encodings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        var lengths = headers.getAll(HttpHeaderNames.CONTENT_LENGTH);
        var length = lengths.isEmpty() ? "0" : lengths.get(0);
        boolean chunked = !http10 && !encodings.isEmpty();
        missing = HttpSyntax.length(length, 10);

        // The first violated rule decides the response.
        check(hosts.size() <= 1, "");
        if (chunked && !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(String.join(",", encodings))) {
            throw new BadRequest(501, "unsupported transfer encoding");
        }
        check(missing >= 0 && lengths.stream().allMatch(length::equals), "");
        check(!hosts.isEmpty() || http10 || head.method().equals(HttpMethod.CONNECT), "missing required Host header");
        check(hosts.isEmpty() || HttpSyntax.isHost(hosts.get(0)), "malformed Host header");
        var expectation = headers.get(HttpHeaderNames.EXPECT, "");
        if (!expectation.isEmpty() && !headers.containsValue(HttpHeaderNames.EXPECT, HttpHeaderValues.CONTINUE, true)) {
            throw new BadRequest(417, "");
        }

        if (!lengths.isEmpty()) {
            headers.set(HttpHeaderNames.CONTENT_LENGTH, Long.toString(missing));
        }
        if (http10 && !encodings.isEmpty()) {
            // HTTP/1.0 has no chunks, so the end of this request is uncertain: do not keep the connection alive.
            headers.remove(HttpHeaderNames.TRANSFER_ENCODING).remove(HttpHeaderNames.CONNECTION);
        }
        if (chunked) {
            if (headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
                // A proxy may have trusted the length, and would parse the rest of the body as the next request.
                headers.remove(HttpHeaderNames.CONTENT_LENGTH).set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            }
            expect(Expect.CHUNK_SIZE, LINE_BYTES_MAX);
        } else {
            expect = Expect.BODY;
        }
        boolean empty = !chunked && missing == 0;
        if (empty) {
            headers.remove(HttpHeaderNames.EXPECT);
        }
        ctx.fireChannelRead(head);
        if (empty) {
            end(ctx);
        }
    }

    private void chunkLine(String text) throws BadRequest {
        if (expect == Expect.CHUNK_END) {
            expect(Expect.CHUNK_SIZE, LINE_BYTES_MAX);
            return;
        }
        int extension = text.indexOf(';');
        var digits = extension < 0 ? text.stripTrailing() : text.substring(0, extension);
        missing = HttpSyntax.length(digits, 16);
        if (missing < 0 || digits.length() > CHUNK_DIGITS_MAX || !HttpSyntax.isValue(text)) {
            throw malformedChunk();
        }
        expect(missing == 0 ? Expect.TRAILER : Expect.CHUNK, LINE_BYTES_MAX);
    }

    private void end(ChannelHandlerContext ctx) {
        expect(Expect.REQUEST_LINE, headBytesMax);
        if (!ctx.isRemoved()) {
            ctx.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
        }
    }

    private static BadRequest malformedChunk() {
        return new BadRequest(400, "malformed chunked encoding");
    }

    private static void check(boolean valid, String detail) throws BadRequest {
        if (!valid) {
            throw new BadRequest(400, detail);
        }
    }
}
