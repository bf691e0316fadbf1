// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.listener.WatchListener;

/** Records its calls as lines without revisions. */
final class Heard implements WatchListener {
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    @Override
    public void changed(long revision, List<KeyEvent> events) {
        lines.add(events.stream()
                .map(event -> event.keyText().substring(event.keyText().indexOf('/') + 1)
                        + (event.isDelete() ? " deleted" : "=" + event.entry().text())
                        + event.previous().map(old -> " was " + old.text()).orElse(""))
                .collect(Collectors.joining(", ")));
    }

    @Override
    public void compacted(long fromRevision, long nextRevision) {
        lines.add("compacted " + (nextRevision - fromRevision));
    }

    @Override
    public void ended(KvorumException reason) {
        lines.add("ended: " + reason.getMessage());
    }

    String next() throws InterruptedException {
        return lines.take();
    }

    void expect(String... expected) throws InterruptedException {
        for (var line : expected) {
            assertThat(next()).isEqualTo(line);
        }
    }
}
