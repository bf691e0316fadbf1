// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.felix.service.command.Job;
import org.apache.felix.service.command.JobListener;

/**
 * Fails a script before it uses up the member's heap or threads. A loop may keep the results of all its statements, and
 * each level of nesting has two threads. Thread-safe.
 */
final class ScriptLimit implements JobListener {
    /** What Gogo keeps of a statement. Measured; most of it is the buffers of two print streams. */
    private static final int STATEMENT_BYTES = 36 << 10;

    private static final int RUNNING_MAX = 100;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger running = new AtomicInteger();

    ScriptLimit(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Begins a new line. */
    void reset() {
        bytes.set(0);
    }

    void charge(long more) {
        if (bytes.addAndGet(more) > bytesMax) {
            throw new ShellException("the script is stopped, because its results take more than " + (bytesMax >> 20)
                    + " MiB of the member's heap; split it into several lines");
        }
    }

    @Override
    public void jobChanged(Job job, Job.Status previous, Job.Status current) {
        if (job.parent() == null) {
            return;
        }
        if (current == Job.Status.Done) {
            running.decrementAndGet();
            forget(job);
        } else if (previous == Job.Status.Created) {
            admit();
            running.incrementAndGet();
        }
    }

    private void admit() {
        if (running.get() >= RUNNING_MAX) {
            throw new ShellException("the script is nested more than " + RUNNING_MAX + " levels deep");
        }
        charge(0);
    }

    /** Gogo keeps each nested job, with its streams, until the outermost has ended, and has no method to remove one. */
    private void forget(Job job) {
        try {
            var field = job.parent().getClass().getDeclaredField("children");
            field.setAccessible(true);
            var children = (Collection<?>) field.get(job.parent());
            synchronized (children) {
                children.remove(job);
            }
        } catch (ReflectiveOperationException | ClassCastException anotherVersionOfGogo) {
            bytes.addAndGet((long) STATEMENT_BYTES * job.processes().size());
        }
    }
}
