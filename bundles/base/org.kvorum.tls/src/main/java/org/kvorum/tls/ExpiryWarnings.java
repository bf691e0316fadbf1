// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the certificates that expire soon, once a day. Thread-safe. */
final class ExpiryWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);
    private static final Duration WARNING = Duration.ofDays(30);
    private static final Duration INTERVAL = Duration.ofDays(1);

    private final String endpoint;
    private final InstantSource clock;
    private final Map<Expiry, Instant> nextWarnings = new HashMap<>();
    private volatile Instant firstEnd = Instant.MAX;

    ExpiryWarnings(String endpoint, InstantSource clock) {
        this.endpoint = endpoint;
        this.clock = clock;
    }

    /** Returns the time until the first of the certificates of the last check expires. */
    Duration remaining() {
        return Duration.between(clock.instant(), firstEnd);
    }

    synchronized void check(List<Expiry> certificates) {
        var now = clock.instant();
        nextWarnings.keySet().retainAll(certificates);
        firstEnd = certificates.stream()
                .map(Expiry::end)
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
        for (var certificate : certificates) {
            if (certificate.end().isBefore(now.plus(WARNING))
                    && !now.isBefore(nextWarnings.getOrDefault(certificate, now))) {
                var next = now.plus(INTERVAL);
                boolean expired = certificate.end().isBefore(now);
                nextWarnings.put(certificate, expired || next.isBefore(certificate.end()) ? next : certificate.end());
                log(certificate, Duration.between(now, certificate.end()));
            }
        }
    }

    private void log(Expiry certificate, Duration left) {
        var line = (left.isNegative() ? LOG.atError() : LOG.atWarn())
                .addKeyValue("endpoint", endpoint)
                .addKeyValue("file", certificate.file())
                .addKeyValue("subject", certificate.subject())
                .addKeyValue("not-after", certificate.end());
        if (left.isNegative()) {
            line.log(
                    certificate.own()
                            ? "the TLS certificate of this server has expired, so new connections fail: replace its file"
                            : "a CA certificate has expired, so new connections that depend on it fail: replace or remove it");
        } else {
            line.addKeyValue("days", left.toDays())
                    .log(
                            certificate.own()
                                    ? "the TLS certificate of this server expires soon"
                                    : "a CA certificate expires soon");
        }
    }
}
