// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.CpuDelays;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.Origin;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ServiceScope;

/**
 * The operating system as an environment. Every loop is a platform thread that keeps the process alive until the loop
 * is closed. The random numbers are cryptographically secure.
 *
 * <p>Do not interrupt a thread that uses the disk: the JDK closes the file that an interrupted thread is using.
 */
@Component(service = Environment.class, scope = ServiceScope.PROTOTYPE)
public final class SystemEnvironment implements Environment {
    /** There is one heap in a process. */
    private static final MemoryBudget HEAP =
            new MemoryBudget(Runtime.getRuntime().maxMemory());

    private final FailPoints failPoints;
    private final InstantSource clock = InstantSource.system();
    private final Ticker ticker = System::nanoTime;
    private final RandomGenerator random = new SecureRandom();
    private final Disk disk = new SystemDisk();
    private final Descriptors descriptors = new Descriptors(ticker, Descriptors::free);

    /** Creates the environment; it holds no resources until it is used. */
    public SystemEnvironment() {
        this(null);
    }

    /** Creates an environment with the fail points of a test driver, if there is one. */
    @Activate
    public SystemEnvironment(
            @Reference(name = "driver", cardinality = ReferenceCardinality.OPTIONAL) @Nullable FailPoints driver) {
        this.failPoints = driver == null ? FailPoints.NONE : driver;
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public MemoryBudget memory() {
        return HEAP;
    }

    @Override
    public boolean admits(Origin origin) {
        return descriptors.admit(origin);
    }

    @Override
    public FailPoints failPoints() {
        return failPoints;
    }

    @Override
    public Optional<CpuDelays> cpuDelays() {
        return Optional.of(new SystemCpuDelays(Path.of("/")));
    }

    @Override
    public int processors() {
        return HEAP.usableProcessors(Runtime.getRuntime().availableProcessors());
    }

    @Override
    public EventLoop newEventLoop(String name, Consumer<Throwable> failure) {
        return ThreadEventLoop.start(name, ticker, failure);
    }
}
