// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.kvorum.api.auth.AuthOptions;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.KeyPermission;
import org.kvorum.env.sim.InlineEventLoop;
import org.kvorum.env.sim.Simulation;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.storage.BufferedBackendFactory;
import org.kvorum.storage.memory.MemoryEngine;

/**
 * Measures how long it takes to check the permission of a request; started by hand. The argument is the number of key
 * ranges that the user may use.
 */
final class PermissionMeasurement {
    private static final int CHECKS = 20_000_000;
    private static final int KEYS = 1_000;

    private PermissionMeasurement() {}

    public static void main(String[] args) {
        int ranges = Integer.parseInt(args[0]);
        var backend = new BufferedBackendFactory()
                .open(
                        new MemoryEngine().open(new StoreOptions(Path.of("nowhere"), 1 << 20, false)),
                        false,
                        BackendOptions.DEFAULT,
                        new InlineEventLoop());
        var store = new BackendAuthStoreFactory()
                .with(() -> List.of(new SimpleTokenProvider()))
                .open(
                        backend,
                        new AuthOptions("simple", Duration.ofMinutes(5), 4),
                        new Simulation(7).newEnvironment("auth"));
        long index = 0;
        store.apply(new AuthCommand.RoleAdd("role"), ++index);
        for (int i = 0; i < ranges; i++) {
            var keys = KeyRange.prefix(Bytes.utf8("tenant-%06d/".formatted(i)));
            store.apply(
                    new AuthCommand.RoleGrantPermission("role", new KeyPermission(KeyPermission.READ_WRITE, keys)),
                    ++index);
        }
        for (var user : List.of("alice", "root")) {
            store.apply(new AuthCommand.UserAdd(user, false, store.hash("secret")), ++index);
        }
        store.apply(new AuthCommand.UserGrantRole("alice", "role"), ++index);
        store.apply(new AuthCommand.UserGrantRole("root", "root"), ++index);
        store.apply(new AuthCommand.Enable(), ++index);
        var alice = Caller.user("alice", store.revision(), "");
        var keys = new KeyRange[KEYS];
        for (int i = 0; i < KEYS; i++) {
            keys[i] = KeyRange.single(Bytes.utf8("tenant-%06d/key".formatted(i * 7919 % ranges)));
        }
        for (int round = 0; round < 5; round++) {
            long start = System.nanoTime();
            int refused = 0;
            for (int i = 0; i < CHECKS; i++) {
                refused += store.checkWrite(alice, keys[i % KEYS]) == null ? 0 : 1;
            }
            System.out.printf(
                    "%,d ranges: %.0f ns a check, %d refused%n",
                    ranges, (System.nanoTime() - start) / (double) CHECKS, refused);
        }
    }
}
