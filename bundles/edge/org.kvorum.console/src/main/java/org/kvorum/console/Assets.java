// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.console.request.RequestGuard;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;
import org.kvorum.text.Digests;
import org.kvorum.text.Json;

/**
 * The files of the pages, compressed and kept in memory after their first request. The libraries are files of their own
 * jars; an import map tells the browser where the modules are, and icons and fonts have fixed addresses.
 *
 * <p>Thread-safe. The first request for a large library takes some 50 ms, so it should not run on an event loop.
 */
final class Assets {
    private static final Pattern NAME = Pattern.compile("/[A-Za-z0-9@._/-]*");
    private static final String LIBRARIES = "/lib/";
    /** Where the jars of the libraries keep their files. */
    private static final String[] ROOTS = {"META-INF/resources/_static/", "META-INF/resources/webjars/"};

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "json", "application/json",
            "svg", "image/svg+xml",
            "woff2", "font/woff2");

    private final Map<String, Asset> known = new ConcurrentHashMap<>();
    private final Properties libraries = libraries();
    private final String importMap;
    private final String importMapHash;

    private record Asset(String tag, String type, Bytes compressed) {}

    Assets() {
        this.importMap = importMap(libraries);
        this.importMapHash = "'sha256-" + base64Hash(importMap.getBytes(StandardCharsets.UTF_8)) + "'";
    }

    private static Properties libraries() {
        var libraries = new Properties();
        try (var file = Assets.class.getResourceAsStream("libraries.properties")) {
            if (file == null) {
                throw new IllegalStateException("libraries.properties is missing from the bundle");
            }
            libraries.load(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return libraries;
    }

    private static String importMap(Properties libraries) {
        var imports = new Json();
        for (var name : new TreeSet<>(libraries.stringPropertyNames())) {
            if (!name.startsWith("/")) {
                imports.put(name, Console.PATH + LIBRARIES + libraries.getProperty(name));
            }
        }
        return "{\"imports\":" + imports + "}";
    }

    WebResponse respond(String path, WebRequest request) {
        if (path.isEmpty()) {
            return new WebResponse(308, "", Map.of("Location", Console.PATH + "/"), Bytes.EMPTY);
        }
        var file = known.computeIfAbsent(path, first -> read(path).orElse(null));
        if (file == null) {
            return WebResponse.text(404, "no such page\n");
        }
        var headers = new HashMap<>(RequestGuard.headers(importMapHash));
        headers.put("ETag", file.tag());
        if (path.startsWith(LIBRARIES)) {
            // The version is a part of the path.
            headers.put("Cache-Control", "max-age=31536000, immutable");
        }
        if (request.header("If-None-Match").orElse("").contains(file.tag())) {
            return new WebResponse(304, "", headers, Bytes.EMPTY);
        }
        headers.put("Vary", "Accept-Encoding");
        if (!request.header("Accept-Encoding").orElse("").contains("gzip")) {
            // no browser, but perhaps curl
            return new WebResponse(200, file.type(), headers, decompress(file.compressed()));
        }
        headers.put("Content-Encoding", "gzip");
        return new WebResponse(200, file.type(), headers, file.compressed());
    }

    private Optional<Asset> read(String path) {
        var name = path.endsWith("/") ? path + "index.html" : path;
        var type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (!NAME.matcher(path).matches() || path.contains("..") || type == null) {
            return Optional.empty();
        }
        return content(name)
                .map(bytes -> name.endsWith(".html") ? withImportMap(bytes) : bytes)
                .map(bytes -> new Asset('"' + base64Hash(bytes) + '"', type, compress(bytes)));
    }

    private byte[] withImportMap(byte[] page) {
        return new String(page, StandardCharsets.UTF_8)
                .replace("IMPORT_MAP", importMap)
                .getBytes(StandardCharsets.UTF_8);
    }

    private Optional<byte[]> content(String name) {
        if (name.startsWith(LIBRARIES)) {
            return library(name.substring(LIBRARIES.length()));
        }
        for (var address : libraries.stringPropertyNames()) {
            if (name.startsWith(address)) {
                return library(libraries.getProperty(address) + name.substring(address.length()));
            }
        }
        return bytes("org/kvorum/console/web" + name);
    }

    private static Optional<byte[]> library(String file) {
        return bytes(ROOTS[0] + file).or(() -> bytes(ROOTS[1] + file));
    }

    private static Optional<byte[]> bytes(String resource) {
        try (var file = Assets.class.getClassLoader().getResourceAsStream(resource)) {
            return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Bytes decompress(Bytes compressed) {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(compressed.toByteArray()))) {
            return Bytes.wrap(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Bytes compress(byte[] content) {
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(compressed.toByteArray());
    }

    private static String base64Hash(byte[] content) {
        return Base64.getEncoder().encodeToString(Digests.sha256().digest(content));
    }
}
