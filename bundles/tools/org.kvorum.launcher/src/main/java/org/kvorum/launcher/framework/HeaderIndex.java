// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.ZipException;
import org.kvorum.text.PortableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manifest headers of all built-in bundles in one file, so that a start need not read any manifest. Contains only
 * headers that the framework uses, without {@code uses} directives, which are useless with a single class loader.
 */
final class HeaderIndex {
    private static final Logger LOG = LoggerFactory.getLogger(HeaderIndex.class);
    private static final String FILE = "headers";
    private static final int CHARS_MAX = 16_000;
    private static final Pattern USES = Pattern.compile(";\\s*uses:=(\"[^\"]*\"|[^,;\"]*)");
    private static final List<String> NAMES = List.of(
            "Bundle-ManifestVersion",
            "Bundle-SymbolicName",
            "Bundle-Version",
            "Bundle-Name",
            "Bundle-Activator",
            "Bundle-ActivationPolicy",
            "Bundle-NativeCode",
            "DynamicImport-Package",
            "Export-Package",
            "Fragment-Host",
            "Import-Package",
            "Provide-Capability",
            "Require-Bundle",
            "Require-Capability",
            "Service-Component");

    private final Map<String, Map<String, String>> byJar;

    /** Lists the jars for the index. */
    @FunctionalInterface
    interface Source {
        List<Path> jars() throws IOException;
    }

    private HeaderIndex(Map<String, Map<String, String>> byJar) {
        this.byJar = byJar;
    }

    /**
     * Reads the index file, or creates the index from the source. A file that is corrupt or cannot be written only
     * costs time.
     *
     * @param stamp identifies the jars; a file that was written for others is replaced
     */
    static HeaderIndex of(Source source, String stamp, Path cache) throws IOException {
        var file = cache.resolve(FILE);
        if (Files.isReadable(file)) {
            try {
                return new HeaderIndex(read(file, stamp));
            } catch (IOException e) {
                // after a power failure the file may be incomplete
                LOG.atDebug().setCause(e).log("rebuilding the header index");
            }
        }
        var made = new LinkedHashMap<String, Map<String, String>>();
        for (var jar : source.jars()) {
            made.put(jar.getFileName().toString(), headers(jar));
        }
        if (Files.isWritable(cache)) {
            try {
                keep(made, stamp, cache);
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("cannot write the header index");
            }
        }
        return new HeaderIndex(made);
    }

    private static void keep(Map<String, Map<String, String>> made, String stamp, Path cache) throws IOException {
        // other processes may start at the same time, so rename a complete file
        var temporary = Files.createTempFile(cache, FILE, "");
        try {
            write(temporary, stamp, made);
            PortableFiles.rename(temporary, cache.resolve(FILE));
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    boolean contains(String jar) {
        return byJar.containsKey(jar);
    }

    Map<String, String> headers(String jar) {
        return byJar.getOrDefault(jar, Map.of());
    }

    /** Opens a jar of the distribution. The JDK's error for a corrupt jar does not name it. */
    static JarFile open(Path jar) throws IOException {
        try {
            return new JarFile(jar.toFile(), false);
        } catch (ZipException | EOFException e) {
            throw new IOException(jar + " is corrupt; replace it, or install Kvorum again", e);
        }
    }

    static Map<String, String> headers(Path path) throws IOException {
        try (var jar = open(path)) {
            var attributes = Objects.requireNonNullElseGet(jar.getManifest(), Manifest::new)
                    .getMainAttributes();
            var headers = new LinkedHashMap<String, String>();
            for (var name : NAMES) {
                var value = attributes.getValue(name);
                if (value != null) {
                    headers.put(name, USES.matcher(value).replaceAll(""));
                }
            }
            return headers;
        }
    }

    private static Map<String, Map<String, String>> read(Path file, String stamp) throws IOException {
        var all = new LinkedHashMap<String, Map<String, String>>();
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
            if (!readLong(in).equals(stamp)) {
                throw new IOException("the jars have changed");
            }
            for (int jars = in.readInt(); jars > 0; jars--) {
                var headers = new LinkedHashMap<String, String>();
                all.put(in.readUTF(), headers);
                for (int count = in.readInt(); count > 0; count--) {
                    headers.put(in.readUTF(), readLong(in));
                }
            }
        }
        return all;
    }

    private static void write(Path file, String stamp, Map<String, Map<String, String>> all) throws IOException {
        try (var out = new DataOutputStream(Files.newOutputStream(file))) {
            writeLong(out, stamp);
            out.writeInt(all.size());
            for (var jar : all.entrySet()) {
                out.writeUTF(jar.getKey());
                out.writeInt(jar.getValue().size());
                for (var header : jar.getValue().entrySet()) {
                    out.writeUTF(header.getKey());
                    writeLong(out, header.getValue());
                }
            }
        }
    }

    /** Writes a string in pieces, because {@link DataOutputStream#writeUTF} has a length limit. */
    private static void writeLong(DataOutputStream out, String text) throws IOException {
        int pieces = (text.length() + CHARS_MAX - 1) / CHARS_MAX;
        out.writeInt(pieces);
        for (int i = 0; i < pieces; i++) {
            out.writeUTF(text.substring(i * CHARS_MAX, Math.min(text.length(), (i + 1) * CHARS_MAX)));
        }
    }

    private static String readLong(DataInputStream in) throws IOException {
        int pieces = in.readInt();
        if (pieces == 1) {
            return in.readUTF();
        }
        var text = new StringBuilder();
        for (int i = 0; i < pieces; i++) {
            text.append(in.readUTF());
        }
        return text.toString();
    }
}
