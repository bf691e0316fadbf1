// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.kvorum.simulator.Interception.wrap;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.history.HistoryReader;
import org.kvorum.admin.history.Undo;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.env.sim.Simulation;

/** Plans an undo with the production code, whose calls block. Each call runs the simulation until its response. */
final class SimUndo {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Simulation simulation;
    private final SimEdge edge;
    private final HistoryReader history;

    SimUndo(Simulation simulation, Machine machine) {
        this.simulation = simulation;
        edge = new SimEdge(machine, machine.member().orElseThrow(), cause -> {
            throw new AssertionError(cause);
        });
        var environment = machine.environment();
        var client = new RpcClient(
                ChannelSource.of(this::open),
                Credentials.NONE,
                Scheduler.of(edge.loop, environment.ticker(), environment.random()));
        history = new HistoryReader(
                new BlockingRpc(() -> client, TIMEOUT, stop -> {}), KeyRange.prefix(Bytes.EMPTY), note -> {});
    }

    private RequestStream open(String path, Map<String, String> metadata, ResponseStream responses) {
        var ended = new AtomicBoolean();
        var requests =
                edge.channel.open(path, metadata, wrap(ResponseStream.class, responses, (method, arguments, call) -> {
                    if (method.equals("complete") || method.equals("fail")) {
                        ended.set(true);
                    }
                    return call.with(arguments);
                }));
        return wrap(RequestStream.class, requests, (method, arguments, call) -> {
            var result = call.with(arguments);
            if (method.equals("halfClosed")) {
                simulation.runUntil(ended::get, TIMEOUT);
                simulation.runFor(Duration.ofMillis(1));
            }
            return result;
        });
    }

    /** Returns the keys that an undo would make of the current ones; empty if it refuses. */
    Optional<Map<String, String>> to(Instant time, Map<String, String> current) {
        var keys = new TreeMap<>(current);
        try {
            new Undo(history, false, false, Long.MAX_VALUE)
                    .plan(time, history.times(), note -> {})
                    .steps()
                    .forEach(step -> {
                        var old = step.difference().first();
                        keys.compute(
                                step.key().toStringUtf8(),
                                (key, now) ->
                                        old == null ? null : old.getValue().toStringUtf8());
                    });
            return Optional.of(keys);
        } catch (AdminException | KvorumException refusal) {
            return Optional.empty();
        }
    }
}
