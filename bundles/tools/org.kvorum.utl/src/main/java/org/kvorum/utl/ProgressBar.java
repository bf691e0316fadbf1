// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.TerminalProgress;

/** Shows the progress of a restore on a terminal. The bar begins again if the amount of work changes. */
final class ProgressBar implements BackupRepository.Progress, AutoCloseable {
    private final Invocation call;
    private @Nullable TerminalProgress bar;
    private long total;

    ProgressBar(Invocation call) {
        this.call = call;
    }

    @Override
    public void report(String step, long doneBytes, long totalBytes) {
        if (bar == null || total != totalBytes) {
            close();
            total = totalBytes;
            bar = TerminalProgress.ofBytes(call, totalBytes);
        }
        bar.show(Math.min(doneBytes, totalBytes));
    }

    @Override
    public void skipped(String corruption) {
        close();
        call.errors().print("Warning: " + corruption + ". Trying other objects for the same recovery target.");
    }

    @Override
    public void close() {
        if (bar != null) {
            bar.close();
            bar = null;
        }
    }
}
