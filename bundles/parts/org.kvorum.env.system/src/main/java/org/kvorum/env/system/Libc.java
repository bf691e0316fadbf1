// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;

/**
 * Calls functions with up to two arguments, which the 64-bit calling conventions of Linux pass in registers. They share
 * one signature, because the JVM generates code for each signature while the member starts.
 */
@SuppressWarnings("restricted")
final class Libc {
    private static final int O_CLOEXEC = 0x80000;

    private final Linker linker = Linker.nativeLinker();
    private final MethodHandle downcall = linker.downcallHandle(
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT),
            Linker.Option.captureCallState("errno"));

    int open(Path file, int flags) throws IOException {
        var name = (file.toAbsolutePath() + "\0").getBytes(Charset.forName(System.getProperty("native.encoding")));
        try (var arena = Arena.ofConfined()) {
            return call("open", arena.allocateFrom(ValueLayout.JAVA_BYTE, name).address(), flags | O_CLOEXEC);
        }
    }

    /** Returns the result of the function, or the negated {@code errno} if it has failed. */
    int call(String function, long first, int second) {
        MemorySegment address = linker.defaultLookup().findOrThrow(function);
        var layout = Linker.Option.captureStateLayout();
        try (var arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(layout);
            int result = (int) downcall.invokeExact(address, state, first, second);
            return result < 0
                    ? -state.get(ValueLayout.JAVA_INT, layout.byteOffset(PathElement.groupElement("errno")))
                    : result;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a downcall throws no checked exception", e);
        }
    }
}
