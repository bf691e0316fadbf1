// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import java.util.List;
import org.kvorum.cli.text.BufferedOutput;
import org.kvorum.cli.text.Table;

/**
 * The health of servers.
 *
 * @param all the results in the order in which the servers have responded
 * @param errors receives the lines about unhealthy servers in the simple format
 */
public record HealthReply(List<EndpointHealthResult> all, BufferedOutput errors) implements Reply {
    public HealthReply {
        all = List.copyOf(all);
    }

    @Override
    public void simple(SimplePrinter simple) {
        for (EndpointHealthResult one : all) {
            if (one.error().isEmpty()) {
                simple.line(one.endpoint() + " is healthy: successfully committed proposal: took = " + one.took());
            } else {
                errors.print(one.endpoint() + " is unhealthy: failed to commit proposal: " + one.error());
            }
        }
    }

    @Override
    public void fields(Fields fields) {
        for (EndpointHealthResult one : all) {
            fields.quoted("Endpoint", one.endpoint())
                    .plain("Health", one.health())
                    .plain("Took", one.took())
                    .plain("Error", one.error())
                    .blank();
        }
    }

    @Override
    public Table table() {
        return new Table(
                List.of("endpoint", "health", "took", "error"),
                all.stream()
                        .map(one -> List.of(one.endpoint(), Boolean.toString(one.health()), one.took(), one.error()))
                        .toList());
    }

    @Override
    public Object json(boolean hex) {
        return all.stream().map(EndpointHealthResult::json).toList();
    }
}
