// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.felix.service.command.Job;
import org.apache.felix.service.command.JobListener;

/**
 * Fails a script before it uses up the member's heap or threads. Gogo keeps every nested statement, with its streams
 * and its result, until the outermost one has ended. And each level of nesting has two threads. Thread-safe.
 */
final class ScriptLimit implements JobListener {
    /** Measured; most of it is the buffers of two print streams. */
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
            throw new ShellException("the script is stopped, because its statements and their results take more than "
                    + (bytesMax >> 20) + " MiB of the member's heap; split it into several lines");
        }
    }

    @Override
    public void jobChanged(Job job, Job.Status previous, Job.Status current) {
        if (job.parent() == null) {
            return;
        }
        if (current == Job.Status.Done) {
            running.decrementAndGet();
        } else if (previous == Job.Status.Created) {
            admit(job);
            running.incrementAndGet();
        }
    }

    private void admit(Job job) {
        if (running.get() >= RUNNING_MAX) {
            throw new ShellException("the script is nested more than " + RUNNING_MAX + " levels deep");
        }
        charge((long) STATEMENT_BYTES * job.processes().size());
    }
}
