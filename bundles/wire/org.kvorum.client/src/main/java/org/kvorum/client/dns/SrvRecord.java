// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.dns;

import org.kvorum.text.HostPort;

/**
 * An SRV record.
 *
 * @param target the host, without a trailing dot; empty if the domain declares that it does not offer the service
 */
public record SrvRecord(int priority, int weight, int port, String target) {
    /** Parses a record in the format of a zone file: priority, weight, port and target. */
    static SrvRecord parse(String text) {
        var fields = text.strip().split("\\s+", -1);
        if (fields.length != 4) {
            throw new IllegalArgumentException("not an SRV record: " + text);
        }
        return new SrvRecord(
                Integer.parseInt(fields[0]),
                Integer.parseInt(fields[1]),
                Integer.parseInt(fields[2]),
                withoutDot(fields[3]));
    }

    /** Returns a name without its trailing dot. */
    public static String withoutDot(String name) {
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }

    /** Returns the target and the port. */
    HostPort endpoint() {
        return new HostPort(target, port);
    }
}
