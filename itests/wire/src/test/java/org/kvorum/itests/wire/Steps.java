// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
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
    private static long count;

    Steps() {
        super(Steps.class.getClassLoader());
    }

    public static void step() {
        count++;
    }

    public static void arraycopy(Object from, int fromIndex, Object to, int toIndex, int length) {
        count += length / BYTES_PER_STEP;
        System.arraycopy(from, fromIndex, to, toIndex, length);
    }

    /** Calls a static method of the second copy of a class with the size, and returns its steps. */
    long of(Method method, int size) throws ReflectiveOperationException {
        var copy = loadClass(method.getDeclaringClass().getName()).getDeclaredMethod(method.getName(), int.class);
        copy.setAccessible(true);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        count = -threads.getCurrentThreadAllocatedBytes() / BYTES_PER_STEP;
        copy.invoke(null, size);
        return count + threads.getCurrentThreadAllocatedBytes() / BYTES_PER_STEP;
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
            var code = counting(new ClassReader(in));
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] counting(ClassReader reader) {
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
