// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.FairQueue;

/**
 * Runs the tasks of several owners on a few loops, one task of each owner in turn. So an owner with many tasks does not
 * delay the others by more than one of its tasks. Thread-safe.
 */
public final class FairExecutor {
    private final Deque<EventLoop> idle;
    private final FairQueue<Runnable> waiting = new FairQueue<>(Integer.MAX_VALUE);

    /** Creates an object without tasks. It is the only user of the loops. */
    public FairExecutor(List<EventLoop> loops) {
        this.idle = new ArrayDeque<>(loops);
    }

    /** Adds a task. Tasks of one owner start in the order in which they were added. */
    public void execute(Object owner, Runnable task) {
        EventLoop loop;
        synchronized (idle) {
            waiting.add(owner, owner, task);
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
        synchronized (idle) {
            var task = waiting.poll();
            if (task == null) {
                idle.push(loop);
            }
            return task;
        }
    }
}
