// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.HashMap;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.itests.support.Steps;
import org.objectweb.asm.ClassReader;

/** A Java agent that counts the {@link Steps} of a whole member, and sends their number to each TCP client. */
public final class StepsAgent implements ClassFileTransformer {
    private StepsAgent() {}

    /** Writes the jar of this or another agent to the directory, and returns the option for the JVM. */
    static String option(Class<?> agent, Path directory, int port) throws IOException {
        var manifest = new Manifest();
        var attributes = manifest.getMainAttributes();
        attributes.putValue("Manifest-Version", "1.0");
        attributes.putValue("Premain-Class", agent.getName());
        attributes.putValue(
                "Class-Path",
                Stream.of(agent, Steps.class, ClassReader.class)
                        .map(type -> type.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString())
                        .collect(Collectors.joining(" ")));
        var jar = directory.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return "-javaagent:" + jar + "=" + port;
    }

    /** Returns the steps since the start of the process. */
    static long read(int port) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return new DataInputStream(socket.getInputStream()).readLong();
        }
    }

    public static void premain(String port, Instrumentation instrumentation) {
        instrumentation.addTransformer(new StepsAgent());
        var thread = new Thread(() -> serve(Integer.parseInt(port)), "steps");
        thread.setDaemon(true);
        thread.start();
    }

    private static void serve(int port) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        // It keeps the threads that have ended, so that the sum never decreases.
        var allocated = new HashMap<Long, Long>();
        try (var listener = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            while (true) {
                try (var socket = listener.accept()) {
                    for (long id : threads.getAllThreadIds()) {
                        allocated.merge(id, threads.getThreadAllocatedBytes(id), Math::max);
                    }
                    long bytes =
                            allocated.values().stream().mapToLong(each -> each).sum();
                    new DataOutputStream(socket.getOutputStream()).writeLong(Steps.total(bytes));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A bundle with its own class loader cannot see the counter. Only its allocations count, as for libraries. */
    @Override
    public byte @Nullable [] transform(
            ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] code) {
        boolean counted = ClassLoader.getSystemClassLoader().equals(loader)
                && name.startsWith("org/kvorum/")
                && !name.startsWith("org/kvorum/itests/");
        return counted ? Steps.counting(code) : null;
    }
}
