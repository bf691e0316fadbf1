// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.concurrency;

import static org.kvorum.cli.flags.Flag.number;

import java.util.List;
import java.util.Map;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.ExternalCommand;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.GetReply;
import org.kvorum.proto.etcdserverpb.RangeResponse;

/** {@code lock}. */
public final class LockCommand implements CommandHandler {
    private static final long DEFAULT_TTL = 60;

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of(
                                "lock",
                                "LOCK [-- COMMAND ARGUMENT...]",
                                "Acquire a lock, and optionally run a command while holding it")
                        .details("""
                                Waits for the lock, prints its key, and holds it until interrupted. With a COMMAND it holds the
                                lock while the command runs, and exits with its exit code. The command finds the key of the lock
                                in ETCD_LOCK_KEY and its revision in ETCD_LOCK_REV.
                                """)
                        .examples("""
                                kvorumctl lock nightly
                                kvorumctl lock nightly -- ./backup.sh --full   # never on two machines at once
                                """),
                new LockCommand(),
                number("ttl", 10, "session TTL: the lock is released this long after the client crashes")
                        .taking("SECONDS"));
    }

    @Override
    public int run(Invocation call) {
        call.requireAtLeast(List.of("LOCK"));
        List<String> external = call.arguments().subList(1, call.arguments().size());
        ExternalCommand.check(external, call);
        long ttl = call.values().number("ttl");
        try (var candidate = new QueueEntry(call, call.arguments().get(0), "", ttl > 0 ? ttl : DEFAULT_TTL)) {
            RangeResponse own = candidate.awaitTurn();
            if (own.getKvsCount() == 0) {
                throw new CommandFailure(CommandFailure.ERROR, "the lease expired before the lock was acquired");
            }
            if (external.isEmpty()) {
                call.show(new GetReply(own));
                candidate.hold("session expired");
            } else {
                runExternal(call, external, candidate, own);
            }
        }
        return 0;
    }

    private static void runExternal(Invocation call, List<String> external, QueueEntry candidate, RangeResponse own) {
        Map<String, String> variables = Map.of(
                "ETCD_LOCK_KEY", candidate.key(),
                "ETCD_LOCK_REV", Long.toString(own.getHeader().getRevision()));
        try {
            ExternalCommand.run(call, external, variables);
        } finally {
            candidate.leave();
        }
    }
}
