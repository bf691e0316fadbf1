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
    private static final String OUTPUT = "org/kvorum/http/call/OutputPool";
    private static final String CHANNEL = "org/kvorum/http/call/ChannelBacklog";
    private static final List<AtomicLong> RESPONSES = new CopyOnWriteArrayList<>();

    /** The part of the responses that is outside the heap, and so must not excuse any of that. */
    private static final AtomicLong DIRECT = new AtomicLong();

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

    /** Called with the pool of each new {@code ConnectionMemory}. */
    public static void created(MemoryBudget.Pool pool) {
        // The connections of the peer port have an empty pool.
        if (pool.bytesMax() > 0) {
            connections = pool;
        }
    }

    /** Called with the counters of each new {@code OutputPool}. */
    public static void created(AtomicLong counter) {
        RESPONSES.add(counter);
    }

    /** Called before a channel counts a buffer, or drops it. */
    public static void direct(long change) {
        DIRECT.addAndGet(change);
    }

    /** Called after each increase of a counter. */
    public static void increased() {
        long bytes = connections.used() - DIRECT.get();
        for (var counter : RESPONSES) {
            bytes += counter.get();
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
        if (name == null || !(name.startsWith(MEMORY) || name.startsWith(OUTPUT) || name.equals(CHANNEL))) {
            return null;
        }
        var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        var hooks = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String method, String type, String generic, String[] thrown) {
                var next = super.visitMethod(access, method, type, generic, thrown);
                return new Hook(next, name + "." + method);
            }
        };
        new ClassReader(code).accept(hooks, 0);
        return writer.toByteArray();
    }

    /** Calls the agent in the methods that create or change a counter. */
    private static final class Hook extends MethodVisitor {
        private static final String AGENT = Type.getInternalName(HeapAgent.class);
        private static final String POOL = "Lorg/kvorum/api/env/MemoryBudget$Pool;";
        private static final String COUNTER = Type.getDescriptor(AtomicLong.class);

        private final String method;

        Hook(MethodVisitor next, String method) {
            super(Opcodes.ASM9, next);
            this.method = method;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            if (method.equals(CHANNEL + ".count")) {
                visitVarInsn(Opcodes.LLOAD, 1);
                visitMethodInsn(Opcodes.INVOKESTATIC, AGENT, "direct", "(J)V", false);
            }
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.RETURN || opcode == Opcodes.IRETURN) {
                switch (method) {
                    case MEMORY + ".<init>" -> pass(MEMORY, "all", POOL);
                    case OUTPUT + ".<init>" ->
                        List.of("prompt", "slow", "untrusted").forEach(field -> pass(OUTPUT, field, COUNTER));
                    case MEMORY + ".take", OUTPUT + "$Account.count" ->
                        visitMethodInsn(Opcodes.INVOKESTATIC, AGENT, "increased", "()V", false);
                    default -> {}
                }
            }
            super.visitInsn(opcode);
        }

        private void pass(String owner, String field, String type) {
            visitVarInsn(Opcodes.ALOAD, 0);
            visitFieldInsn(Opcodes.GETFIELD, owner, field, type);
            visitMethodInsn(Opcodes.INVOKESTATIC, AGENT, "created", "(" + type + ")V", false);
        }
    }
}
