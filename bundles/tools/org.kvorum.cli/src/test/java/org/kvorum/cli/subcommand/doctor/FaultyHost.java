// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.CpuDelays;
import org.kvorum.api.env.CpuDelays.Cause;
import org.kvorum.api.env.CpuDelays.Total;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.Origin;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.env.system.SystemEnvironment;

/**
 * The environment of the embedded members of this module. It is the real one, unless a member is launched with
 * {@link Faults}. Then its disk and CPU have only the injected faults, and not those of the machine.
 */
public final class FaultyHost implements Environment {
    private static final ThreadLocal<Faults> LAUNCHING = new InheritableThreadLocal<>();
    private static final long DISK_BYTES = 100_000_000_000L;

    private final Environment real = new SystemEnvironment();
    private final @Nullable Faults faults = LAUNCHING.get();

    /** What is wrong with a host now. */
    static final class Faults {
        volatile long syncMillis;
        volatile long freeBytes = DISK_BYTES / 2;
        volatile Duration clockOffset = Duration.ZERO;
        volatile @Nullable Cause cpuDelay;

        /** By the name of a loop, how long it is blocked before each task. */
        final Map<String, Long> taskMillis = new ConcurrentHashMap<>();

        void clear() {
            syncMillis = 0;
            freeBytes = DISK_BYTES / 2;
            clockOffset = Duration.ZERO;
            cpuDelay = null;
            taskMillis.clear();
        }

        <T> T launch(Supplier<T> member) {
            LAUNCHING.set(this);
            try {
                return member.get();
            } finally {
                LAUNCHING.remove();
            }
        }
    }

    /** For the service loader. */
    public FaultyHost() {}

    private interface Interceptor {
        @Nullable
        Object call(String method, @Nullable Object[] arguments, Callable<Object> original) throws Exception;
    }

    private static <T> T intercepted(Class<T> type, T target, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    try {
                        return interceptor.call(method.getName(), arguments, () -> method.invoke(target, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** Blocks for a time that may be shortened meanwhile. */
    private static void block(Supplier<Long> millis) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < millis.get() * 1_000_000) {
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Override
    public Disk disk() {
        var now = faults;
        if (now == null) {
            return real.disk();
        }
        Interceptor file = (method, arguments, original) -> {
            if (!method.equals("sync")) {
                return original.call();
            }
            block(() -> now.syncMillis);
            return null;
        };
        return intercepted(Disk.class, real.disk(), (method, arguments, original) -> switch (method) {
            case "freeBytes" -> OptionalLong.of(now.freeBytes);
            case "usedBytes" -> OptionalLong.of(DISK_BYTES - now.freeBytes);
            case "syncDirectory" -> null;
            case "openForWriting" -> intercepted(DiskFile.class, (DiskFile) original.call(), file);
            default -> original.call();
        });
    }

    /** The counters of a host that is always busy with short waits, so that its real late timers are explained. */
    @Override
    public Optional<CpuDelays> cpuDelays() {
        var now = faults;
        if (now == null) {
            return real.cpuDelays();
        }
        var lost = new EnumMap<Cause, Long>(Cause.class);
        long[] readNanos = {System.nanoTime()};
        return Optional.of(() -> {
            long nanos = System.nanoTime();
            var cause = now.cpuDelay;
            var totals = new ArrayList<Total>();
            if (cause != Cause.SUSPENSION) {
                totals.add(new Total(Cause.STARVATION, "busy", nanos, nanos / 100_000));
            }
            for (var each : new Cause[] {Cause.THROTTLING, Cause.STARVATION, Cause.GC}) {
                // Throttled threads also wait in the run queue.
                boolean grows = each == cause || (each == Cause.STARVATION && cause == Cause.THROTTLING);
                long sum = lost.merge(each, grows ? (nanos - readNanos[0]) * 7 / 10 : 0, Long::sum);
                totals.add(new Total(each, each.label(), sum, sum / 100_000_000));
            }
            readNanos[0] = nanos;
            return totals;
        });
    }

    @Override
    public EventLoop newEventLoop(String name, Consumer<Throwable> failure) {
        var loop = real.newEventLoop(name, failure);
        var now = faults;
        if (now == null) {
            return loop;
        }
        return intercepted(EventLoop.class, loop, (method, arguments, original) -> {
            if (arguments != null && arguments[arguments.length - 1] instanceof Runnable task) {
                arguments[arguments.length - 1] = (Runnable) () -> {
                    block(() -> now.taskMillis.getOrDefault(name, 0L));
                    task.run();
                };
            }
            return original.call();
        });
    }

    @Override
    public InstantSource clock() {
        var now = faults;
        return now == null ? real.clock() : () -> Instant.now().plus(now.clockOffset);
    }

    @Override
    public Ticker ticker() {
        return real.ticker();
    }

    @Override
    public RandomGenerator random() {
        return real.random();
    }

    @Override
    public MemoryBudget memory() {
        return real.memory();
    }

    @Override
    public boolean admits(Origin origin) {
        return real.admits(origin);
    }

    @Override
    public int processors() {
        return real.processors();
    }
}
