// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import java.time.Duration;
import java.util.stream.Collectors;
import org.kvorum.admin.GoStatus;
import org.kvorum.admin.diagnosis.Diagnosis;
import org.kvorum.admin.diagnosis.MemberState;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.admin.diagnosis.SurvivingMember;
import org.kvorum.admin.doctor.Doctor;
import org.kvorum.api.member.Inspection;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.subcommand.maintenance.SnapshotDownload;
import org.kvorum.cli.text.Paragraph;

/** Guides an operator through the recovery from quorum loss. It changes nothing on a member itself. */
record QuorumRecovery(Invocation call, Doctor doctor) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * Asks for confirmation, saves a snapshot, prints the steps, and waits for their result.
     *
     * @throws CommandFailure if the recovery is rejected, declined or interrupted, or has another result
     */
    void run(Diagnosis diagnosis) {
        var proposed = survivorOf(diagnosis);
        confirm(proposed, others(diagnosis, proposed));
        // The operator may have taken long to confirm.
        var current = Diagnosis.of(doctor.examine(false));
        var survivor = survivorOf(current);
        if (survivor.member().id() != proposed.member().id()) {
            throw refusal("the member with the most recent data is now "
                    + survivor.member().name() + "; run the command again");
        }
        var others = others(current, survivor);
        printSteps(survivor.member().name(), others, saveSnapshot(survivor));
        if (call.isInShell()) {
            say(
                    "",
                    "This shell exits when its member stops. After the restart, check with 'doctor' that "
                            + survivor.member().name() + " is healthy and the only member. Then:");
        } else {
            verify(survivor, awaitLeader(survivor));
        }
        printNextSteps(survivor.member().name());
    }

    private static SurvivingMember survivorOf(Diagnosis diagnosis) {
        return switch (diagnosis.verdict()) {
            case HEALTHY, DEGRADED, UNAVAILABLE -> throw refusal("a quorum is reachable, or a member has a leader");
            case UNKNOWN -> throw refusal("the member list is unknown");
            case QUORUM_LOST ->
                diagnosis.survivor().orElseThrow(() -> refusal("no reachable member is usable; restore a backup"));
        };
    }

    private static CommandFailure refusal(String reason) {
        return new CommandFailure(CommandFailure.ERROR, "recovery refused: " + reason);
    }

    private static String others(Diagnosis diagnosis, SurvivingMember survivor) {
        return diagnosis.members().stream()
                .filter(member -> member.id() != survivor.member().id())
                .map(MemberState::name)
                .collect(Collectors.joining(", "));
    }

    private void confirm(SurvivingMember survivor, String others) {
        if (!confirms(
                call,
                "The recovery turns " + survivor.member().name() + " into a one-member cluster and permanently removes "
                        + others
                        + ". Writes that it does not have are lost. Continue only if the missing members cannot come"
                        + " back: if they are only separated by a network partition, they may still serve clients,"
                        + " and there would be two clusters (split brain).")) {
            throw refusal("not confirmed with yes");
        }
    }

    /** Returns whether there is a snapshot. Without one, the recovery continues: the operator can copy the files. */
    private boolean saveSnapshot(SurvivingMember survivor) {
        var seen = survivor.observation();
        if (!seen.refusal().isEmpty()
                || !seen.inspection().map(Inspection::joined).orElse(true)) {
            say("", "No snapshot was saved: " + survivor.member().name() + " cannot serve one without a quorum.");
            return false;
        }
        var given = call.values().text("snapshot");
        var file = given.isEmpty()
                ? "survivor-" + Long.toHexString(seen.id()) + "-"
                        + seen.status().revision() + ".db"
                : given;
        try {
            var _ = new SnapshotDownload(call, file).from(seen.endpoint());
            say("", "Saved a snapshot of " + survivor.member().name() + " to " + file + ".");
            return true;
        } catch (CommandFailure failure) {
            if (call.stopped()) {
                throw failure;
            }
            say("", "No snapshot was saved: " + failure.text() + ".");
            return false;
        }
    }

    private void printSteps(String name, String others, boolean saved) {
        say("", "Now do this:");
        say(
                "  1. ",
                "Stop " + others
                        + " if still running, and make sure that nothing restarts them. Move their data directories"
                        + " elsewhere: they must never run on that data again.");
        say("  2. ", "Stop " + name + (saved ? "." : ", and copy its data directory to a safe place."));
        say(
                "  3. ",
                "Start " + name + " with its usual flags and --force-new-cluster (environment variable:"
                        + " ETCD_FORCE_NEW_CLUSTER=true). First delete member/kvorum/forced in its"
                        + " data directory, if an earlier recovery has left it.");
    }

    private Observation awaitLeader(SurvivingMember survivor) {
        var endpoint = survivor.observation().endpoint();
        say("", "Waiting for " + survivor.member().name() + " at " + endpoint + ". Ctrl-C only stops waiting.");
        while (!call.stop(POLL_INTERVAL)) {
            var seen = doctor.observe(endpoint)
                    .filter(now -> now.hasLeader()
                            && !now.members().isEmpty()
                            && now.status().appliedIndex() >= now.status().committedIndex());
            if (seen.isPresent()) {
                return seen.get();
            }
        }
        throw new CommandFailure(CommandFailure.INTERRUPTED, GoStatus.CANCELED);
    }

    private void verify(SurvivingMember survivor, Observation now) {
        var name = survivor.member().name();
        var before = survivor.observation().status();
        // Kvorum bumps the revision, so only the log index shows an old copy of its data.
        if (now.id() != survivor.member().id()
                || now.status().revision() < before.revision()
                || now.status().appliedIndex() < before.appliedIndex()) {
            throw new CommandFailure(
                    CommandFailure.ERROR,
                    "the server at " + now.endpoint() + " does not have the data of " + name
                            + ": it is member " + Long.toHexString(now.id()) + " at revision "
                            + now.status().revision()
                            + "; stop it, and check its data directory");
        }
        if (now.members().size() > 1) {
            throw refusal(name
                    + " has a leader again, together with other members; do not"
                    + " use --force-new-cluster, and run 'doctor'");
        }
        say("", "");
        say(
                "",
                "Recovered: " + name + " is the leader of a one-member cluster, at revision "
                        + now.status().revision() + ". Next:");
    }

    private void printNextSteps(String name) {
        say("  4. ", "Remove --force-new-cluster from the flags of " + name + " now, and restart it.");
        say(
                "  5. ",
                "Add one member at a time: run 'member add NAME --peer-urls URL --learner', start it with"
                        + " an empty data directory and the flags that this prints, and run 'member promote ID'."
                        + " Even with --auto-repair, an empty member joins automatically only if --members-file"
                        + " lists it.");
        say("  6. ", "If it runs etcd, restart the clients that watch or cache keys: etcd uses lost revisions again.");
    }

    /** Prints a warning, and returns whether the operator types yes. */
    static boolean confirms(Invocation call, String warning) {
        say(call, "", "");
        say(call, "", warning);
        call.output().text("Type yes to continue: ").flush();
        var response = new Lines(call.input()).last().strip();
        say(call, "", "");
        return response.equals("yes");
    }

    private void say(String lead, String text) {
        say(call, lead, text);
    }

    static void say(Invocation call, String lead, String text) {
        Paragraph.of(lead, text).forEach(call.output()::line);
        call.output().flush();
    }
}
