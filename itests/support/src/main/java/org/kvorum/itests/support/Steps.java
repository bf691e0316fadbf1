// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.util.Arrays;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Loads the product and Netty a second time, with a counter in their code, so that a test can compare work without a
 * clock. A step is a jump, or 16 bytes that are copied with {@code System.arraycopy} or allocated. Loops inside of the
 * JDK are seen only by what they allocate.
 */
public final class Steps extends ClassLoader {
    private static final String SELF = Steps.class.getName().replace('.', '/');
    private static final int BYTES_PER_STEP = 16;
    /** A counter for each thread, in its own cache line. */
    private static final long[] COUNTS = new long[1 << 14];

    public Steps() {
        super(Steps.class.getClassLoader());
    }

    public static void step() {
        COUNTS[slot()]++;
    }

    private static int slot() {
        return ((int) Thread.currentThread().threadId() * 8) & (COUNTS.length - 1);
    }

    /** Returns the steps of all threads so far, if they have allocated so many bytes. */
    public static long total(long allocatedBytes) {
        return Arrays.stream(COUNTS).sum() + allocatedBytes / BYTES_PER_STEP;
    }

    public static void arraycopy(Object from, int fromIndex, Object to, int toIndex, int length) {
        COUNTS[slot()] += length / BYTES_PER_STEP;
        System.arraycopy(from, fromIndex, to, toIndex, length);
    }

    /** Calls a static method of the second copy of a class with the size, and returns its steps. */
    public long of(Method method, int size) throws ReflectiveOperationException {
        var copy = loadClass(method.getDeclaringClass().getName()).getDeclaredMethod(method.getName(), int.class);
        copy.setAccessible(true);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = total(threads.getCurrentThreadAllocatedBytes());
        copy.invoke(null, size);
        return total(threads.getCurrentThreadAllocatedBytes()) - before;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!(name.startsWith("org.kvorum.") || name.startsWith("io.netty.")) || name.equals(Steps.class.getName())) {
            return super.loadClass(name, resolve);
        }
        var loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try (var in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            var code = counting(in.readAllBytes());
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Returns a class file with the counter in its code. */
    public static byte[] counting(byte[] code) {
        var reader = new ClassReader(code);
        var writer = new ClassWriter(0);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String type, String signature, String[] thrown) {
                        return new Counting(super.visitMethod(access, name, type, signature, thrown));
                    }
                },
                0);
        return writer.toByteArray();
    }

    private static final class Counting extends MethodVisitor {
        Counting(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, SELF, "step", "()V", false);
            super.visitJumpInsn(opcode, target);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean ofInterface) {
            boolean copies = owner.equals("java/lang/System") && name.equals("arraycopy");
            super.visitMethodInsn(opcode, copies ? SELF : owner, name, type, ofInterface);
        }
    }
}
