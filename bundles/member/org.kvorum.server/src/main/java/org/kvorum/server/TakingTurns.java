// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.EventLoop;

/**
 * Runs the tasks of several owners on a few loops, one task of each owner in turn. So an owner with many tasks does not
 * delay the others by more than one of its tasks. Thread-safe.
 */
final class TakingTurns {
    private final Deque<EventLoop> idle;

    /** The waiting tasks; the next owner is the first one. An owner without tasks is not in the map. */
    private final Map<Object, Queue<Runnable>> waiting = new LinkedHashMap<>();

    /** Creates an object without tasks. It is the only user of the loops. */
    TakingTurns(List<EventLoop> loops) {
        this.idle = new ArrayDeque<>(loops);
    }

    /** Adds a task. Tasks of one owner start in the order in which they were added. */
    void execute(Object owner, Runnable task) {
        EventLoop loop;
        synchronized (waiting) {
            waiting.computeIfAbsent(owner, absent -> new ArrayDeque<>()).add(task);
            loop = idle.poll();
        }
        if (loop != null) {
            loop.execute(() -> runNext(loop));
        }
    }

    private void runNext(EventLoop loop) {
        var task = next(loop);
        if (task != null) {
            task.run();
            // no 'while': a closed event loop must not run further tasks
            loop.execute(() -> runNext(loop));
        }
    }

    /** Removes the next task. If there is none, the loop becomes idle. */
    private @Nullable Runnable next(EventLoop loop) {
        synchronized (waiting) {
            var owners = waiting.entrySet().iterator();
            if (!owners.hasNext()) {
                idle.push(loop);
                return null;
            }
            var first = owners.next();
            var owner = first.getKey();
            var tasks = first.getValue();
            var task = tasks.remove();
            waiting.remove(owner);
            if (!tasks.isEmpty()) {
                waiting.put(owner, tasks);
            }
            return task;
        }
    }
}
