// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.kvorum.api.env.CpuDelays;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.Origin;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An environment that tracks open resources, so that a failed start can close them all. The operating system frees them
 * only when the process exits, but an embedded member fails without that and may be started again. Thread-safe.
 */
public final class TrackingEnvironment implements Environment {
    private static final Logger LOG = LoggerFactory.getLogger(TrackingEnvironment.class);

    private final Environment environment;
    private final Disk disk;
    /** Guards itself and {@link #locks}. */
    private final List<AutoCloseable> open = new ArrayList<>();

    /** Released after everything else is closed, because the next start may then open the same files. */
    private final List<AutoCloseable> locks = new ArrayList<>();

    /** Runs after the resources are closed, while the locks are still held. */
    private volatile AutoCloseable undo = () -> {};

    private volatile BiFunction<String, EventLoop, EventLoop> loopWrapper = (name, loop) -> loop;

    public TrackingEnvironment(Environment environment) {
        this.environment = environment;
        this.disk = new LockKeepingDisk(environment.disk());
    }

    /** Closes all loops and other resources, then releases all file locks. Must not be called on one of the loops. */
    public void closeAll() {
        List<AutoCloseable> closing;
        synchronized (open) {
            closing = new ArrayList<>(open);
            closing.add(undo);
            closing.addAll(locks);
            open.clear();
            locks.clear();
        }
        for (var closeable : closing) {
            try {
                closeable.close();
            } catch (Exception e) {
                LOG.atWarn().setCause(e).log("failed to clean up after a failed start");
            }
        }
    }

    /**
     * Tracks a resource and returns it. Resources are closed in the order of these calls, so track a loop before the
     * resources that it uses. {@code close} may be called twice.
     */
    public <T extends AutoCloseable> T track(T opened) {
        synchronized (open) {
            open.add(opened);
        }
        return opened;
    }

    /** Sets the task that undoes the changes of a failed start. */
    void undoBy(AutoCloseable task) {
        undo = task;
    }

    /** Passes each loop that is created from now on through the function, with its name. */
    public void wrapNewLoops(BiFunction<String, EventLoop, EventLoop> wrapper) {
        loopWrapper = wrapper;
    }

    @Override
    public InstantSource clock() {
        return environment.clock();
    }

    @Override
    public Ticker ticker() {
        return environment.ticker();
    }

    @Override
    public RandomGenerator random() {
        return environment.random();
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public MemoryBudget memory() {
        return environment.memory();
    }

    @Override
    public boolean admits(Origin origin) {
        return environment.admits(origin);
    }

    @Override
    public FailPoints failPoints() {
        return environment.failPoints();
    }

    @Override
    public Optional<CpuDelays> cpuDelays() {
        return environment.cpuDelays();
    }

    @Override
    public int processors() {
        return environment.processors();
    }

    @Override
    public EventLoop newEventLoop(String name, Consumer<Throwable> failure) {
        return track(loopWrapper.apply(name, environment.newEventLoop(name, failure)));
    }

    private final class LockKeepingDisk implements Disk {
        private final Disk disk;

        LockKeepingDisk(Disk disk) {
            this.disk = disk;
        }

        @Override
        public AutoCloseable lock(Path file) throws IOException {
            return keep(disk.lock(file));
        }

        @Override
        public AutoCloseable lockDatabase(Path file, boolean wait) throws IOException {
            return keep(disk.lockDatabase(file, wait));
        }

        private AutoCloseable keep(AutoCloseable lock) {
            synchronized (open) {
                locks.add(lock);
            }
            return () -> {
                synchronized (open) {
                    locks.remove(lock);
                }
                lock.close();
            };
        }

        @Override
        public Object identity(Path path) throws IOException {
            return disk.identity(path);
        }

        @Override
        public boolean exists(Path path) throws IOException {
            return disk.exists(path);
        }

        @Override
        public OptionalLong sizeBytes(Path file) throws IOException {
            return disk.sizeBytes(file);
        }

        @Override
        public List<String> list(Path directory) throws IOException {
            return disk.list(directory);
        }

        @Override
        public List<String> list(Path directory, String after) throws IOException {
            return disk.list(directory, after);
        }

        @Override
        public void createDirectories(Path directory) throws IOException {
            disk.createDirectories(directory);
        }

        @Override
        public Path pin(Path directory) throws IOException {
            return disk.pin(directory);
        }

        @Override
        public DiskFile openForReading(Path file) throws IOException {
            return disk.openForReading(file);
        }

        @Override
        public DiskFile openForWriting(Path file) throws IOException {
            return disk.openForWriting(file);
        }

        @Override
        public void rename(Path from, Path to) throws IOException {
            disk.rename(from, to);
        }

        @Override
        public void delete(Path path) throws IOException {
            disk.delete(path);
        }

        @Override
        public boolean isOnlyName(Path file) throws IOException {
            return disk.isOnlyName(file);
        }

        @Override
        public boolean isSymbolicLink(Path path) throws IOException {
            return disk.isSymbolicLink(path);
        }

        @Override
        public OptionalLong freeBytes(Path directory) {
            return disk.freeBytes(directory);
        }

        @Override
        public OptionalLong usedBytes(Path directory) {
            return disk.usedBytes(directory);
        }

        @Override
        public void syncDirectory(Path directory) throws IOException {
            disk.syncDirectory(directory);
        }
    }
}
