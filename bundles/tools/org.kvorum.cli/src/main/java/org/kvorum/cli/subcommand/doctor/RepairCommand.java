// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import com.google.protobuf.ByteString;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.DataSummary;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.cli.text.Columns;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.kvorumpb.ApproveRepairRequest;

/** {@code repair}. */
public final class RepairCommand {
    private RepairCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("repair", "", "Decide what --auto-repair leaves to an operator"),
                Subcommand.of(
                        Manual.of("approve", "NAME", "Let an empty or blocked member rejoin with a new ID")
                                .details("""
                                        Shows the data of the member and of the cluster, and asks for confirmation. The member then
                                        quarantines its files, replaces its ID, and copies the data of the cluster. Nothing happens if
                                        the member, its files or the leader have changed in the meantime. Check the volumes of all
                                        members first: the majority may be the one with the wrong data.
                                        Needs a quorum, an endpoint of a healthy member with --auto-repair, and the role root.
                                        """)
                                .examples("kvorumctl repair approve m3"),
                        RepairCommand::approve));
    }

    /** A member's report with a request, and the healthy member that has it. */
    private record Found(String endpoint, Inspection cluster, RepairReport report) {}

    private static int approve(Invocation call) {
        var name = call.only("NAME");
        if (call.format() != OutputFormat.SIMPLE) {
            throw CommandFailure.badArguments("repair approve is interactive and does not support -w");
        }
        var found = find(call, name);
        var request = found.report().request().orElseThrow();
        var cluster = summary(call, found);
        QuorumRecovery.say(call, "", name + ": " + found.report().detail());
        call.output().line("");
        var labels = List.of("", "cluster", "last index", "applied index", "revision", "keys", "last write");
        var own = column("data of " + name, request.data());
        var others = column("running cluster", cluster);
        var pairs = Columns.of(
                IntStream.range(0, labels.size())
                        .mapToObj(i -> Map.entry(own.get(i), others.get(i)))
                        .toList(),
                "   ");
        Columns.of(
                        IntStream.range(0, labels.size())
                                .mapToObj(i -> Map.entry(labels.get(i), pairs.get(i)))
                                .toList(),
                        "   ")
                .forEach(call.output()::line);
        if (!QuorumRecovery.confirms(
                call,
                name + " will quarantine its files, and rejoin with a new ID and the data of the running cluster."
                        + " Writes that only it has will not be served, and no volume with its old ID can be used again."
                        + " A lower index or revision does not show that data is older.")) {
            throw new CommandFailure(CommandFailure.ERROR, "not confirmed with yes; nothing was approved");
        }
        var approval = ApproveRepairRequest.newBuilder()
                .setToken(request.token())
                .setTerm(found.cluster().status().orElseThrow().term())
                .setRevision(cluster.lastWrite().lastRevision());
        var _ = ask(call, found.endpoint(), ApiMethod.APPROVE_REPAIR, BlockingRpc.encode(approval.build()));
        QuorumRecovery.say(call, "", "Approved. 'kvorumctl doctor' shows the progress of " + name + ".");
        return 0;
    }

    private static Found find(Invocation call, String name) {
        var reasons = new ArrayList<String>();
        for (var endpoint : call.client().endpoints()) {
            Inspection cluster;
            try {
                cluster = Inspection.decode(ask(call, endpoint, ApiMethod.INSPECT, Bytes.EMPTY));
            } catch (CommandFailure failure) {
                reasons.add(endpoint + ": " + failure.text());
                continue;
            }
            var reports = cluster.repairs().reports();
            var named = reports.values().stream()
                    .filter(report -> report.request()
                            .filter(request -> request.name().equals(name))
                            .isPresent())
                    .distinct()
                    .toList();
            boolean healthy = cluster.fault().isEmpty()
                    && cluster.status()
                            .filter(status -> status.leader() != 0 && !status.learner())
                            .isPresent();
            if (!cluster.repairs().enabled() || !healthy) {
                reasons.add(endpoint
                        + (cluster.repairs().enabled()
                                ? " is not a healthy voting member with a leader"
                                : " runs without --auto-repair"));
            } else if (named.size() == 1) {
                return new Found(endpoint, cluster, named.get(0));
            } else {
                reasons.add(endpoint + " knows "
                        + (named.isEmpty()
                                ? "no running member of that name that waits for an approval"
                                : "several members of that name"));
            }
        }
        throw new CommandFailure(
                CommandFailure.ERROR,
                "cannot approve a repair of " + name + ": " + String.join("; ", reasons) + "; see 'kvorumctl doctor'");
    }

    private static DataSummary summary(Invocation call, Found found) {
        var status = found.cluster().status().orElseThrow();
        var all = ByteString.copyFrom(new byte[1]);
        var count = RangeRequest.newBuilder()
                .setKey(all)
                .setRangeEnd(all)
                .setCountOnly(true)
                .build();
        var keys = BlockingRpc.parse(
                RangeResponse.parser(), ask(call, found.endpoint(), ApiMethod.RANGE, BlockingRpc.encode(count)));
        var times = RevisionTimes.decode(ask(call, found.endpoint(), ApiMethod.REVISION_TIMES, Bytes.EMPTY));
        return new DataSummary(
                status.clusterId(),
                status.memberId(),
                found.cluster().lastIndex(),
                status.appliedIndex(),
                keys.getCount(),
                times.upTo(keys.getHeader().getRevision()));
    }

    private static List<String> column(String title, DataSummary data) {
        var last = data.lastWrite();
        var to = last.to().truncatedTo(ChronoUnit.SECONDS);
        var time = last.from()
                        .map(from -> from.truncatedTo(ChronoUnit.SECONDS))
                        .map(from -> from.equals(to) ? "" : from + " to ")
                        .orElse("not after ")
                + to;
        var missing = data.equals(DataSummary.NONE) ? "-" : "unknown";
        boolean log = data.clusterId() != 0;
        boolean store = last.lastRevision() != 0;
        return List.of(
                title,
                log ? Long.toHexString(data.clusterId()) : missing,
                log ? Long.toString(data.lastIndex()) : missing,
                store ? Long.toString(data.appliedIndex()) : missing,
                store ? Long.toString(last.lastRevision()) : missing,
                store ? Long.toString(data.keys()) : missing,
                last.toMicros() != 0 ? time : missing);
    }

    private static Bytes ask(Invocation call, String endpoint, ApiMethod method, Bytes request) {
        try {
            return call.client().await(call.client().askQuietly(endpoint, method, request));
        } catch (KvorumException e) {
            throw BlockingClient.failure(CommandFailure.ERROR, "", e);
        }
    }
}
