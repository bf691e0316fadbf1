// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.diagnosis.Diagnosis;
import org.kvorum.admin.diagnosis.Verdict;
import org.kvorum.admin.doctor.Doctor;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.reply.DiagnosisReply;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.client.net.HttpGetResponse;

/** {@code doctor}. */
public final class DoctorCommand {
    /** The exit codes of verdicts are above those of errors, which every command has. */
    private static final int DEGRADED = 10;

    private static final int UNAVAILABLE = 11;
    private static final int QUORUM_LOST = 12;

    private DoctorCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("doctor", "", "Diagnose the cluster and recommend actions")
                        .details("""
                                Queries every member, even without a quorum, and changes nothing. Checks members,
                                repairs, CPU, disks, network, clocks, certificates, versions and space.

                                Exit codes: 0 healthy, 10 works but needs attention, 11 cannot accept writes,
                                12 quorum is lost, 2 no endpoint returned the member list.

                                After permanent quorum loss, --recover selects the member with the most recent data,
                                asks for confirmation, saves a snapshot, prints the steps, and checks the result. It is
                                refused while a quorum is reachable.
                                """)
                        .examples("""
                                kvorumctl doctor
                                kvorumctl doctor --hashes -w json
                                """),
                DoctorCommand::run,
                Flag.flag("hashes", "also compare the hashes of the voters; each reads its entire database"),
                Flag.flag("recover", "start an interactive disaster recovery after quorum loss"),
                Flag.text("snapshot", "", "where --recover saves the snapshot (default: survivor-ID-REVISION.db)")
                        .taking("FILE"));
    }

    private static int run(Invocation call) {
        call.refuseArguments();
        boolean recover = call.values().is("recover");
        if (!recover && call.values().isGiven("snapshot")) {
            throw CommandFailure.badArguments("--snapshot requires --recover");
        }
        if (recover && call.format() != OutputFormat.SIMPLE) {
            throw CommandFailure.badArguments("--recover is interactive and does not support -w");
        }
        var start = call.execution().host().now();
        long startNanos = call.nanoTime();
        var client = call.client();
        try (var doctor = new Doctor(
                new Connected(call, client),
                client.endpoints(),
                client.timeout(),
                () -> start.plusNanos(call.nanoTime() - startNanos))) {
            var diagnosis = Diagnosis.of(doctor.examine(call.values().is("hashes")));
            call.show(new DiagnosisReply(diagnosis));
            if (recover) {
                new QuorumRecovery(call, doctor).run(diagnosis);
                return 0;
            }
            int code = code(diagnosis.verdict());
            // A shell has no exit codes; its scripts look for errors.
            if (code != 0 && call.isInShell()) {
                throw new CommandFailure(code, "the cluster is not healthy");
            }
            return code;
        } catch (AdminException e) {
            throw new CommandFailure(
                    e.isCanceled() ? CommandFailure.INTERRUPTED : CommandFailure.ERROR, e.getMessage());
        }
    }

    /** The members, over the connections of the command. */
    private record Connected(Invocation call, BlockingClient client) implements Doctor.Members {
        @Override
        public Future<Bytes> call(String endpoint, ApiMethod method, Bytes request) {
            try {
                return client.askQuietly(endpoint, method, request);
            } catch (CommandFailure login) {
                return CompletableFuture.failedFuture(new IOException(login.text(), login));
            }
        }

        @Override
        public HttpGetResponse page(String endpoint, String path) throws IOException {
            try {
                return client.page(endpoint, path);
            } catch (CommandFailure endpointRefused) {
                throw new IOException(endpointRefused.text(), endpointRefused);
            }
        }

        @Override
        public boolean isLocal(String endpoint) {
            return call.isInShell() && client.endpoints().contains(endpoint);
        }

        @Override
        public Optional<String> waitReason(String endpoint) {
            return call.execution().host().waitReason(endpoint, client.timeout());
        }

        @Override
        public boolean awaitStop(Duration time) {
            return call.stop(time);
        }
    }

    private static int code(Verdict verdict) {
        return switch (verdict) {
            case HEALTHY -> 0;
            case DEGRADED -> DEGRADED;
            case UNAVAILABLE -> UNAVAILABLE;
            case QUORUM_LOST -> QUORUM_LOST;
            case UNKNOWN -> CommandFailure.BAD_CONNECTION;
        };
    }
}
