// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The objects of a cluster, and the order of their writes. Each node renews its lease every 10 seconds, and replaces
 * one of its 30 pods every 50 seconds. A pod has five versions and three events. One thread at a time.
 */
final class Model {

    static final int PODS_PER_NODE = 30;

    /** The writes for one node in 50 seconds. */
    private static final int CYCLE_WRITES = 14;

    static final double WRITES_PER_NODE_SECOND = CYCLE_WRITES / 50.0;

    /** The number of cycles between two writes of a pod. */
    private static final int GAP = 101;

    /** A prime above any number of pods. Steps of this size visit all pods, in another order than they were written. */
    private static final long STRIDE = 1_000_000_007;

    private final List<StoredObject> leases = new ArrayList<>();
    private final List<StoredObject> pods = new ArrayList<>();
    private final ArrayDeque<Write> cycle = new ArrayDeque<>();
    private long cycles;
    private long renewals;
    private long objects;
    private long events;

    /** Creates the objects of a new cluster, and returns a write for each. */
    List<Write> create(int nodes) {
        while (leases.size() < nodes) {
            leases.add(new StoredObject(Resource.LEASES, objects++));
        }
        while (pods.size() < nodes * PODS_PER_NODE) {
            pods.add(new StoredObject(Resource.PODS, objects++));
        }
        return Stream.concat(leases.stream(), pods.stream()).map(Write::put).toList();
    }

    /** Returns the number of objects that exist between two cycles. */
    long count(Resource resource) {
        return switch (resource) {
            case LEASES -> leases.size();
            case PODS -> pods.size();
            case EVENTS -> events;
        };
    }

    boolean isBetweenCycles() {
        return cycle.isEmpty();
    }

    /** Returns the next write, without taking it. */
    Write peek() {
        if (cycle.isEmpty()) {
            planCycle();
        }
        return cycle.element();
    }

    Write take() {
        Write next = peek();
        cycle.remove();
        return next;
    }

    private void planCycle() {
        cycles++;
        StoredObject created = new StoredObject(Resource.PODS, objects++);
        StoredObject terminating = pods.get(place(0));
        cycle.add(Write.put(terminating));
        cycle.add(renewal());
        cycle.add(Write.delete(pods.set(place(1), created)));
        cycle.add(renewal());
        cycle.add(Write.put(created));
        for (int age = 2; age <= 4; age++) {
            cycle.add(renewal());
            cycle.add(Write.put(pods.get(place(age))));
            cycle.add(Write.put(new StoredObject(Resource.EVENTS, objects++)));
            events++;
        }
    }

    /** Returns the place of the pod that began to terminate this number of gaps ago. */
    private int place(int gaps) {
        return Math.floorMod((cycles - (long) gaps * GAP) * STRIDE, pods.size());
    }

    private Write renewal() {
        return Write.put(leases.get((int) (renewals++ % leases.size())));
    }
}
