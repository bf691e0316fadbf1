// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.jar.JarFile;

/** The entry point. It needs no other jar, so that it can name one that the JVM has skipped as corrupt. */
public final class Start {
    private Start() {}

    /** Runs until the process exits. */
    public static void main(String[] args) throws InterruptedException, IOException, ReflectiveOperationException {
        try {
            Main.main(args);
        } catch (NoClassDefFoundError e) {
            var error = cause(e).replaceAll("[\\\\\"]", "\\\\$0").replaceAll("\\p{Cntrl}", " ");
            try (var errors = new FileOutputStream(FileDescriptor.err)) {
                errors.write(("{\"level\":\"fatal\",\"ts\":\"" + Instant.now() + "\",\"caller\":\"launcher\","
                                + "\"msg\":\"failed to load a class\",\"error\":\"" + error + "\"}\n")
                        .getBytes(StandardCharsets.UTF_8));
            }
            System.exit(1);
        }
    }

    private static String cause(NoClassDefFoundError failure) throws IOException {
        var directory = Path.of(System.getProperty("kvorum.home", "."), "bundle");
        try (var jars = Files.newDirectoryStream(directory, "*.jar")) {
            for (var jar : jars) {
                try {
                    new JarFile(jar.toFile(), false).close();
                } catch (IOException e) {
                    return jar + " is corrupt or not readable; replace it, or install Kvorum again";
                }
            }
        }
        return failure.getMessage() + " is in no jar of " + directory + "; restore the missing jar";
    }
}
