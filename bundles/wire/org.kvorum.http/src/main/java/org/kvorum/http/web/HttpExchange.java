// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.sockets.AddressText;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.tls.CertificateNames;

/** A request and its response, which any thread may send, but only once. */
public final class HttpExchange {
    /** The longest delay. More than 292 years in nanoseconds do not fit into a {@code long}. */
    private static final Duration LONGEST_DELAY = Duration.ofDays(36_500);

    private final Channel connection;
    private final HttpRequest request;
    private final HttpOutput output;
    private final QueryStringDecoder uri;
    private final String host;
    private boolean keepAlive;
    private final HttpHeaders extraHeaders = new DefaultHttpHeaders();

    /**
     * Parses the request target.
     *
     * @throws IllegalArgumentException if the target is malformed
     */
    HttpExchange(Channel connection, HttpRequest request, HttpOutput output) {
        var target = request.uri();
        if (target.startsWith("/") || (target.equals("*") && request.method().equals(HttpMethod.OPTIONS))) {
            this.uri = new QueryStringDecoder(target);
            this.host = request.headers().get(HttpHeaderNames.HOST, "");
        } else {
            // The absolute form, which is for proxies, but which every
            // server must accept. Its host overrides the Host header.
            var whole = URI.create(request.method().equals(HttpMethod.CONNECT) ? "http://" + target : target);
            if (!whole.isAbsolute()) {
                throw new IllegalArgumentException("the target is neither a path nor a URL");
            }
            this.uri = new QueryStringDecoder(whole);
            this.host = whole.getRawAuthority() == null ? "" : whole.getRawAuthority();
        }
        var _ = uri.path();
        this.connection = connection;
        this.request = request;
        this.output = output;
        this.keepAlive = HttpUtil.isKeepAlive(request);
    }

    /** Returns the method, such as {@code GET}. */
    public String method() {
        return request.method().name();
    }

    /** Returns the decoded path. */
    public String path() {
        return uri.path();
    }

    /** Returns the path with its escape sequences. */
    public String rawPath() {
        return uri.rawPath();
    }

    /** Returns the requested host and port, as far as the request contains them. */
    public String host() {
        return host;
    }

    /** Returns the parameters, or none if they are malformed. */
    public Map<String, List<String>> query() {
        try {
            return uri.parameters();
        } catch (IllegalArgumentException e) {
            return Map.of();
        }
    }

    /** Returns the first value of a header of the request; {@code null} if there is none. Ignores case. */
    public @Nullable String requestHeader(String name) {
        return request.headers().get(name);
    }

    /** Returns all headers of the request. Do not change them. */
    public HttpHeaders requestHeaders() {
        return request.headers();
    }

    /** Returns the length of the body that an HTTP/1.1 request announces, in bytes; -1 if it is chunked. */
    public long bodyLength() {
        return HttpUtil.isTransferEncodingChunked(request) ? -1 : HttpUtil.getContentLength(request, 0L);
    }

    /** Returns the connection. Over HTTP/2, other requests use it too. */
    public Channel connection() {
        return connection;
    }

    /** Returns whether the client accepts a response that is compressed with gzip. */
    public boolean acceptsGzip() {
        return Compression.acceptsGzip(request.headers().get(HttpHeaderNames.ACCEPT_ENCODING, ""));
    }

    /** Returns whether the request asks for a WebSocket. */
    public boolean wantsWebSocket() {
        return WebSocketBridge.isWanted(request.headers());
    }

    /** Returns the memory of the connection; {@code null} if it is not counted. */
    public ConnectionMemory.@Nullable Account memory() {
        return ConnectionMemory.accountOf(connection);
    }

    /** Returns the session if the connection uses TLS. */
    public Optional<SSLSession> session() {
        return Optional.ofNullable(connection.pipeline().get(SslHandler.class))
                .map(tls -> tls.engine().getSession());
    }

    /** See {@link WebRequest#certificateName}. */
    public Optional<String> certificateName() {
        return session()
                .filter(CertificateNames::hasCertificate)
                .map(session -> CertificateNames.commonName(session).orElse(""));
    }

    /** Returns the request without its body. */
    public WebRequest head() {
        return new PageBody.Request(this, Bytes.EMPTY);
    }

    /** Returns the host and port of the client; empty if they are unknown. */
    public String remoteAddress() {
        var address = connection.remoteAddress();
        return address == null ? "" : AddressText.of(address);
    }

    /** Returns whether the client runs on this machine. */
    public boolean isLocal() {
        return !(connection.remoteAddress() instanceof InetSocketAddress address)
                || address.getAddress().isLoopbackAddress();
    }

    /** Adds a header to the response. */
    public void header(CharSequence name, String value) {
        extraHeaders.set(name, value);
    }

    /** Responds with a short text like Go's {@code http.Error}. */
    public void text(int status, String text) {
        header("X-Content-Type-Options", "nosniff");
        respond(status, "text/plain; charset=utf-8", Bytes.utf8(text));
    }

    /** Redirects a request with a path such as {@code //a/../b} to the clean path. Returns whether it has responded. */
    public boolean redirectToCleanPath() {
        var clean = clean(uri.rawPath());
        if (clean.equals(uri.rawPath())) {
            return false;
        }
        header(HttpHeaderNames.LOCATION, uri.rawQuery().isEmpty() ? clean : clean + "?" + uri.rawQuery());
        empty(307);
        return true;
    }

    /** Returns the path without empty segments and dots. */
    private static String clean(String path) {
        var segments = new ArrayDeque<String>();
        for (var segment : path.split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                // Escape backslashes: a browser treats them as slashes, and two of them as the start of a host name.
                segments.add(segment.replace("\\", "%5C"));
            }
        }
        var clean = "/" + String.join("/", segments);
        return path.endsWith("/") && !segments.isEmpty() ? clean + "/" : clean;
    }

    /** Responds with only headers. */
    public void empty(int status) {
        respond(status, "", Bytes.EMPTY);
    }

    /** Responds. An empty body may have no content type. */
    public void respond(int status, String contentType, Bytes body) {
        var content = Unpooled.wrappedBuffer(Backing.array(body), Backing.offset(body), body.length());
        var response = new DefaultFullHttpResponse(version(), HttpResponseStatus.valueOf(status), content);
        prepare(response, contentType);
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length());
        output.end(isHead() ? response.replace(Unpooled.EMPTY_BUFFER) : response, keepAlive);
    }

    private boolean isHead() {
        return request.method().equals(HttpMethod.HEAD);
    }

    /** Starts a response that is sent in parts. */
    public void begin(int status, String contentType) {
        var response = new DefaultHttpResponse(version(), HttpResponseStatus.valueOf(status));
        boolean chunked = isChunked();
        // For older clients, the end of the connection marks the end of the response.
        keepAlive &= chunked;
        prepare(response, contentType);
        HttpUtil.setTransferEncodingChunked(response, chunked);
        output.write(response);
    }

    /**
     * Starts an endless HTTP/1.1 response with the status 200, and removes the HTTP encoder. The caller writes encoded
     * chunks to the returned connection, flushes it and closes it. Event loop only.
     */
    public Channel takeOver() {
        begin(200, "");
        connection.pipeline().remove(HttpResponseEncoder.class);
        return connection;
    }

    /** Returns whether the parts of a response are HTTP/1.1 chunks, whose ends a client can see. */
    public boolean hasChunks() {
        return isChunked() && output.hasChunks();
    }

    private boolean isChunked() {
        return !version().equals(HttpVersion.HTTP_1_0) && !isHead();
    }

    /**
     * Makes the next parts one chunk, if the response {@linkplain #hasChunks has chunks}. Until it is complete, the
     * response can only be aborted.
     *
     * @param bytes the exact total length of these parts; positive
     */
    public void beginChunk(long bytes) {
        if (hasChunks()) {
            output.beginChunk(bytes);
        }
    }

    /** Sends a part immediately. */
    public void part(Bytes bytes) {
        var content = Unpooled.wrappedBuffer(Backing.array(bytes), Backing.offset(bytes), bytes.length());
        output.write(new DefaultHttpContent(isHead() ? Unpooled.EMPTY_BUFFER : content));
    }

    /** Ends a response that was sent in parts. */
    public void end() {
        output.end(LastHttpContent.EMPTY_LAST_CONTENT, keepAlive);
    }

    /**
     * Upgrades the connection to a WebSocket, over which the router serves a stream. Responds with an error if the
     * request is invalid.
     */
    public void upgradeToWebSocket(HttpRouter router, int frameBytesMax) {
        if (!method().equals("GET")) {
            text(405, "Method Not Allowed\n");
        } else if (WebSocketBridge.isValid(request.headers())) {
            WebSocketBridge.open(connection.pipeline().context(HttpConnection.class), request, router, frameBytesMax);
        } else {
            header(HttpHeaderNames.SEC_WEBSOCKET_VERSION, WebSocketVersion.V13.toHttpHeaderValue());
            text(400, "Bad Request\n");
        }
    }

    /** Ends the response early, so that the client notices that it is incomplete. */
    public void abort() {
        output.abort();
    }

    /** Returns whether there is space to send more. */
    public boolean isReady() {
        return output.isReady();
    }

    /** Runs the task on the event loop of the connection after a delay. Returns an action that cancels it. */
    public Runnable later(Duration delay, Runnable task) {
        var bounded = delay.compareTo(LONGEST_DELAY) < 0 ? delay : LONGEST_DELAY;
        var scheduled = UnexpectedErrors.watched(
                connection.eventLoop().schedule(task, bounded.toNanos(), TimeUnit.NANOSECONDS));
        return () -> scheduled.cancel(false);
    }

    private HttpVersion version() {
        return request.protocolVersion().equals(HttpVersion.HTTP_1_0) ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1;
    }

    private void prepare(HttpResponse response, String contentType) {
        var headers = response.headers();
        headers.set(extraHeaders);
        if (!contentType.isEmpty()) {
            headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
        }
        HttpUtil.setKeepAlive(response, keepAlive);
    }
}
