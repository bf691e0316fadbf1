// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.cli.command.Bar;
import org.kvorum.cli.command.Call;

/** Shows the progress of a restore on a terminal. The bar begins again if the amount of work changes. */
final class ProgressBar implements BackupRepository.Progress, AutoCloseable {
    private final Call call;
    private @Nullable Bar bar;
    private long total;

    ProgressBar(Call call) {
        this.call = call;
    }

    @Override
    public void report(String step, long doneBytes, long totalBytes) {
        if (bar == null || total != totalBytes) {
            close();
            total = totalBytes;
            bar = Bar.ofBytes(call, totalBytes);
        }
        bar.show(Math.min(doneBytes, totalBytes));
    }

    @Override
    public void skipped(String damage) {
        close();
        call.errors()
                .line("Warning: " + damage + ". Trying another way to the same moment.")
                .flush();
    }

    @Override
    public void close() {
        if (bar != null) {
            bar.close();
            bar = null;
        }
    }
}
