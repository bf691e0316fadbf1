// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.kv;

import static org.kvorum.cli.flags.Flag.flag;

import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.proto.etcdserverpb.CompactionRequest;
import org.kvorum.proto.etcdserverpb.CompactionResponse;

/** {@code compaction}. */
public final class CompactionCommand implements CommandHandler {
    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("compaction", "REVISION", "Compact the history before a revision")
                        .details("""
                                The current values stay; reads and watches at an older revision fail from then on.
                                The freed space is reused for new data; 'defrag' returns it to the file system.
                                """)
                        .examples("""
                                kvorumctl compaction 4
                                kvorumctl compaction 5 --physical
                                """),
                new CompactionCommand(),
                flag("physical", "wait until the old revisions are physically removed"));
    }

    @Override
    public int run(Invocation call) {
        long revision = revision(call.only("REVISION"));
        call.ask(
                ApiMethod.COMPACT,
                CompactionResponse.parser(),
                CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(call.values().is("physical"))
                        .build());
        call.output().print("compacted revision " + revision);
        return 0;
    }

    private static long revision(String text) {
        try {
            return Long.parseLong(text);
        } catch (IllegalArgumentException wrong) {
            throw new CommandFailure(CommandFailure.ERROR, "REVISION must be an integer, not " + GoQuote.quote(text));
        }
    }
}
