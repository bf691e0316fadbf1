// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The operator actions around backup, restore and undo. The first action chooses the cluster, which then has a key in
 * its backup, and a snapshot of its disks. {@link BackupTrial} runs a sequence, and has the oracle.
 */
final class BackupSearch implements Search {
    @Override
    public List<String> next(List<String> before) {
        if (before.isEmpty()) {
            return List.of("one member", "three members", "learner", "restore-if-empty");
        }
        var cluster = before.get(0);
        var next = new ArrayList<>(
                List.of("write", "write many", "compact", "restart", "crash", "disk snapshot", "earlier disks"));
        if (!cluster.equals("learner")) {
            next.addAll(List.of("empty disks", "restore", "restore without bump"));
        }
        if (before.stream().anyMatch(action -> action.matches(".* disks|restore( .*)?"))) {
            next.add("original disks");
        }
        if (cluster.equals("learner") || cluster.equals("three members")) {
            next.add(before.lastIndexOf("reconnect") < before.lastIndexOf("cut off") ? "reconnect" : "cut off");
        } else if (cluster.equals("one member")) {
            next.add("force-new-cluster");
        }
        boolean mounted =
                before.stream().filter(action -> action.startsWith("target ")).count() % 2 == 0;
        next.addAll(mounted ? List.of("target missing", "target bare", "target denied") : List.of("target mounted"));
        next.remove(before.size() == 1 ? "disk snapshot" : before.get(before.size() - 1));
        return List.copyOf(next);
    }

    @Override
    public Optional<String> check(List<String> sequence) {
        try {
            if (!sequence.isEmpty()) {
                new BackupTrial(sequence.get(0)).run(sequence.subList(1, sequence.size()));
            }
            return Optional.empty();
        } catch (AssertionError violation) {
            return Optional.of(String.valueOf(violation.getMessage()));
        } catch (IOException | RuntimeException e) {
            return Optional.of(World.stack(e));
        }
    }
}
