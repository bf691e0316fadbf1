// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.space;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.SpaceStatus.Forecast;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A warning that a limit will be reached soon.
 *
 * @param seconds when it is given
 */
record SpaceWarning(double seconds, Forecast forecast) {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceWarning.class);
    private static final long SOON_SECONDS = Duration.ofDays(1).toSeconds();
    private static final long REMINDER_SECONDS = Duration.ofHours(1).toSeconds();
    private static final long INTERVAL_SECONDS = 60;

    /**
     * Returns whether to give this warning: once an hour, whenever the time that is left has halved, and when freed
     * space fills again.
     */
    boolean isDueAfter(@Nullable SpaceWarning last) {
        long left = forecast.secondsUntilFull();
        if (SOON_SECONDS < left) {
            return false;
        }
        return last == null
                || REMINDER_SECONDS <= seconds - last.seconds
                || 2 * left < last.forecast.secondsUntilFull()
                || (forecast.limit() == last.forecast.limit()
                        && last.forecast.freeBytes() < forecast.freeBytes() / 2
                        && INTERVAL_SECONDS <= seconds - last.seconds);
    }

    void log(Instant now, SpaceStatus status) {
        LOG.atWarn()
                .addKeyValue("limit", forecast.limit().label())
                .addKeyValue("free-bytes", forecast.freeBytes())
                .addKeyValue("full-in", Duration.ofSeconds(forecast.secondsUntilFull()))
                .addKeyValue(
                        "full-at",
                        now.plusSeconds(forecast.secondsUntilFull())
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString())
                .addKeyValue(
                        "largest-prefixes",
                        status.prefixes().stream().map(SpaceWarning::describe).collect(Collectors.joining("; ")))
                .addKeyValue("hint", hint(status.disk()))
                .log("running out of space; the limit will be reached if its usage keeps growing");
    }

    private static String describe(PrefixSize size) {
        return size.prefix().toStringUtf8() + " " + size.bytes() + " bytes, " + size.historyBytes() + " in history";
    }

    String hint(SpaceStatus.DiskUsage disk) {
        var others = String.join(", or ", disk.otherRemedies());
        if (forecast.limit() == SpaceStatus.Limit.DISK && !disk.isDatabaseLarge()) {
            return "the database uses little of the disk; " + others;
        }
        return "delete keys, compact the history (see --auto-compaction-retention), or "
                + switch (forecast.limit()) {
                    case QUOTA -> "raise --quota-backend-bytes";
                    case HEAP -> "restart the member with a larger heap";
                    case DISK -> others;
                };
    }
}
