// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.kvorum.simulator.Interception.wrap;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.backup.file.FileTarget;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.env.sim.Simulation;
import org.kvorum.server.start.PartList;
import org.kvorum.spi.backup.BackupTarget;

/** A network file system that all machines share, with the production target for directories at {@link #URL}. */
final class SimMount implements Sabotage {
    static final String URL = "file:///mnt/backup";

    private static final Path ROOT = Path.of("/mnt/backup");

    /** What the members find at the path. */
    enum State {
        MOUNTED,
        MISSING,
        /** The directory is the mount point itself, and nothing is mounted. */
        BARE,
        DENIED
    }

    private final Map<State, MemoryDisk> disks = new EnumMap<>(State.class);
    private State state = State.MOUNTED;

    /** Creates the disks; call it before a member starts. */
    void create(Simulation simulation) throws IOException {
        for (var each : State.values()) {
            disks.put(each, simulation.newEnvironment("target " + each).disk());
        }
        disk(State.MOUNTED).createDirectories(ROOT);
        disk(State.BARE).createDirectories(ROOT);
    }

    MemoryDisk disk(State of) {
        return Objects.requireNonNull(disks.get(of));
    }

    State state() {
        return state;
    }

    void set(State next) {
        state = next;
    }

    /** Returns the files of the real target. */
    Map<Path, Bytes> objects() {
        var disk = disk(State.MOUNTED);
        var objects = new TreeMap<Path, Bytes>();
        disk.files().forEach(file -> objects.put(file, Bytes.wrap(Objects.requireNonNull(disk.contentOf(file)))));
        return objects;
    }

    /** Opens the real target, whatever the members see. */
    BackupRepository read(Machine machine) throws IOException {
        return machine.readBackup(URL, target(disk(State.MOUNTED)));
    }

    @Override
    public BackupFactory on(BackupFactory backups) {
        var target = target((Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (state == State.DENIED) {
                        throw new AccessDeniedException(ROOT.toString());
                    }
                    try {
                        return method.invoke(disk(state), arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                }));
        return wrap(BackupFactory.class, backups, (method, arguments, call) -> {
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof PartSource parts) {
                    arguments[i] = new PartList(
                            List.of(parts.part(Environment.class), parts.part(MembershipFactory.class), target));
                }
            }
            return call.with(arguments);
        });
    }

    private static BackupTarget target(Disk disk) {
        return new FileTarget(disk, new HashSet<>());
    }
}
