// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.backup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.kvorum.itests.support.FreePorts;

/**
 * S3Proxy as a child process, with one bucket, whose objects are files. It checks signatures. The build copies its jar;
 * {@code -Dkvorum.s3proxy=FILE} names another one.
 */
public final class S3Server implements AutoCloseable {
    static final String KEY_ID = "kvorum";
    static final String SECRET = "not-a-real-secret";

    /** The variables that let a process use the server. */
    public static final Map<String, String> CREDENTIALS =
            Map.of("AWS_ACCESS_KEY_ID", KEY_ID, "AWS_SECRET_ACCESS_KEY", SECRET);

    private static final String BUCKET = "backups";

    private final int port = FreePorts.of(1)[0];
    private final Path bucket;
    private final Process process;

    /** Starts the server, and waits until it listens. */
    public S3Server(Path directory) throws IOException, InterruptedException {
        bucket = Files.createDirectories(directory.resolve("buckets").resolve(BUCKET));
        var properties = Files.write(
                directory.resolve("s3proxy.properties"),
                List.of(
                        "s3proxy.endpoint=" + endpoint(),
                        "s3proxy.authorization=aws-v4",
                        "s3proxy.identity=" + KEY_ID,
                        "s3proxy.credential=" + SECRET,
                        // for the session token of a web identity
                        "s3proxy.ignore-unknown-headers=true",
                        "jclouds.filesystem.basedir=" + bucket.getParent()));
        var log = directory.resolve("s3proxy.log");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("kvorum.s3proxy", "target/s3proxy.jar"),
                        "src/test/resources/AtomicS3Proxy.java",
                        properties.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        while (!listens()) {
            if (process.waitFor(50, TimeUnit.MILLISECONDS)) {
                throw new AssertionError("the S3 server has ended:\n" + Files.readString(log));
            }
        }
    }

    private boolean listens() {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** Returns the URL of a prefix in the bucket. */
    public String url(String prefix) {
        return "s3://" + BUCKET + "/" + prefix + "?endpoint=" + endpoint();
    }

    /** Returns the directory with the objects of a prefix. */
    public Path directory(String prefix) {
        return bucket.resolve(prefix);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
