// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.MemoryBudget;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** A Java agent that runs a full collection for each TCP client, and sends it a {@link Sample}. */
public final class HeapAgent implements ClassFileTransformer {
    private static final String MEMORY = "org/kvorum/http/call/ConnectionMemory";
    private static final List<AtomicLong> QUEUED = new CopyOnWriteArrayList<>();
    private static final AtomicLong PEAK = new AtomicLong();
    private static volatile MemoryBudget.Pool connections = new MemoryBudget.Pool(0);

    /**
     * The heap at a full collection.
     *
     * @param countedBytes the most that was counted for connections between the request of the collection and its end
     */
    record Sample(long liveBytes, long countedBytes) {}

    private HeapAgent() {}

    static Sample read(int port) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var in = new DataInputStream(socket.getInputStream());
            return new Sample(in.readLong(), in.readLong());
        }
    }

    public static void premain(String port, Instrumentation instrumentation) {
        instrumentation.addTransformer(new HeapAgent());
        var thread = new Thread(() -> serve(Integer.parseInt(port)), "heap");
        thread.setDaemon(true);
        thread.start();
    }

    /** Called with the counters of each new {@code ConnectionMemory}. */
    public static void created(MemoryBudget.Pool pool, AtomicLong queued) {
        // The connections of the peer port have an empty pool.
        if (pool.bytesMax() > 0) {
            connections = pool;
            QUEUED.add(queued);
        }
    }

    /** Called after each increase of a counter. */
    public static void increased() {
        long bytes = connections.used();
        for (var queued : QUEUED) {
            bytes += queued.get();
        }
        PEAK.accumulateAndGet(bytes, Math::max);
    }

    private static void serve(int port) {
        try (var listener = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            while (true) {
                try (var socket = listener.accept()) {
                    PEAK.set(0);
                    increased();
                    long live = collect();
                    increased();
                    var out = new DataOutputStream(socket.getOutputStream());
                    out.writeLong(live);
                    out.writeLong(PEAK.get());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long collect() {
        var old = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && pool.getName().contains("Old"))
                .findFirst()
                .orElseThrow();
        ManagementFactory.getMemoryMXBean().gc();
        return old.getCollectionUsage().getUsed();
    }

    @Override
    public byte @Nullable [] transform(
            ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] code) {
        if (name == null || !name.startsWith(MEMORY)) {
            return null;
        }
        var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        var hooks = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String method, String type, String generic, String[] thrown) {
                var next = super.visitMethod(access, method, type, generic, thrown);
                boolean creates = name.equals(MEMORY) && method.equals("<init>");
                return creates || method.equals("take") || method.equals("queue") ? new Hook(next, creates) : next;
            }
        };
        new ClassReader(code).accept(hooks, 0);
        return writer.toByteArray();
    }

    /** Calls the agent before a method returns. */
    private static final class Hook extends MethodVisitor {
        private static final String AGENT = Type.getInternalName(HeapAgent.class);
        private static final String POOL = "Lorg/kvorum/api/env/MemoryBudget$Pool;";
        private static final String COUNTER = Type.getDescriptor(AtomicLong.class);

        private final boolean creates;

        Hook(MethodVisitor next, boolean creates) {
            super(Opcodes.ASM9, next);
            this.creates = creates;
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.RETURN && creates) {
                visitVarInsn(Opcodes.ALOAD, 0);
                visitFieldInsn(Opcodes.GETFIELD, MEMORY, "all", POOL);
                visitVarInsn(Opcodes.ALOAD, 0);
                visitFieldInsn(Opcodes.GETFIELD, MEMORY, "queuedBytes", COUNTER);
                visitMethodInsn(Opcodes.INVOKESTATIC, AGENT, "created", "(" + POOL + COUNTER + ")V", false);
            } else if (opcode == Opcodes.RETURN || opcode == Opcodes.IRETURN) {
                visitMethodInsn(Opcodes.INVOKESTATIC, AGENT, "increased", "()V", false);
            }
            super.visitInsn(opcode);
        }
    }
}
