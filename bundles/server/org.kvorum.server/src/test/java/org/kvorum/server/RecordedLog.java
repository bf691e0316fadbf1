// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** A logger that records its lines for tests: {@code key=value} for each field, then the message. */
public final class RecordedLog {
    private final LinkedBlockingQueue<SubstituteLoggingEvent> events = new LinkedBlockingQueue<>();

    public Logger logger() {
        return new EventRecordingLogger(new SubstituteLogger("test", events, false), events);
    }

    public List<String> lines() {
        return events.stream()
                .map(event -> event.getLevel() + " " + event.getMessage())
                .toList();
    }
}
