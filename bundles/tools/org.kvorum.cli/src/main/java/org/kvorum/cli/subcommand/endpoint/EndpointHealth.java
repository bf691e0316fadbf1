// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.endpoint;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.kvorum.admin.GoStatus;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.EndpointSelection;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.reply.EndpointHealthResult;
import org.kvorum.cli.reply.HealthReply;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.etcdserverpb.AlarmRequest;
import org.kvorum.proto.etcdserverpb.AlarmResponse;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;

/** {@code endpoint health}: checks all endpoints concurrently, since one that is down takes until the timeout. */
final class EndpointHealth implements CommandHandler {
    private static final Set<StatusCode> NEEDS_A_USER =
            Set.of(StatusCode.INVALID_ARGUMENT, StatusCode.UNAUTHENTICATED, StatusCode.PERMISSION_DENIED);

    @Override
    public int run(Invocation call) {
        List<String> endpoints = EndpointSelection.of(call);
        List<EndpointHealthResult> all = Collections.synchronizedList(new ArrayList<>());
        List<Thread> askers = new ArrayList<>();
        for (String endpoint : endpoints) {
            var asker = new Thread(() -> all.add(health(call, endpoint)), "health");
            asker.setDaemon(true);
            asker.start();
            askers.add(asker);
        }
        askers.forEach(EndpointHealth::join);
        call.show(new HealthReply(all, call.errors()));
        if (all.stream().anyMatch(one -> !one.error().isEmpty())) {
            throw new CommandFailure(CommandFailure.ERROR, "unhealthy cluster");
        }
        return 0;
    }

    private static void join(Thread asker) {
        try {
            asker.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static EndpointHealthResult health(Invocation call, String endpoint) {
        long start = call.nanoTime();
        var request = RangeRequest.newBuilder().setKey(Utf8.bytes("health")).build();
        String error = "";
        try {
            call.client().askOne(endpoint, ApiMethod.RANGE, RangeResponse.parser(), request);
        } catch (KvorumException refusal) {
            if (call.isInShell() && NEEDS_A_USER.contains(refusal.status())) {
                return ofPage(call, endpoint, start);
            }
            // a read that is denied has gone through consensus as well
            boolean fine = refusal.status() == StatusCode.PERMISSION_DENIED;
            error = fine ? "" : GoStatus.told(refusal);
        } catch (CommandFailure unconnected) {
            return new EndpointHealthResult(endpoint, false, "", unconnected.text());
        }
        String took = call.elapsed(start);
        if (error.isEmpty()) {
            error = alarms(call, endpoint);
        }
        return new EndpointHealthResult(endpoint, error.isEmpty(), took, error);
    }

    /** A shell has no user on other members. The page needs none, and also checks a read and the alarms. */
    private static EndpointHealthResult ofPage(Invocation call, String endpoint, long start) {
        String error = "";
        try {
            call.client().page(endpoint, "/health");
        } catch (IOException failure) {
            error = String.valueOf(failure.getMessage());
        }
        return new EndpointHealthResult(endpoint, error.isEmpty(), call.elapsed(start), error);
    }

    private static String alarms(Invocation call, String endpoint) {
        try {
            AlarmResponse response = call.client()
                    .askOne(endpoint, ApiMethod.ALARM, AlarmResponse.parser(), AlarmRequest.getDefaultInstance());
            return response.getAlarmsCount() == 0
                    ? ""
                    : response.getAlarmsList().stream()
                            .map(alarm -> switch (alarm.getAlarm()) {
                                case NOSPACE, CORRUPT -> alarm.getAlarm() + " ";
                                default -> "UNKNOWN ";
                            })
                            .collect(Collectors.joining("", "Active Alarm(s): ", ""));
        } catch (KvorumException refusal) {
            return "Unable to fetch the alarm list";
        }
    }
}
