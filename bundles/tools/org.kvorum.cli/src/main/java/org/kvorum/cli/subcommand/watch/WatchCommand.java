// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.watch;

import static org.kvorum.cli.flags.Flag.flag;
import static org.kvorum.cli.flags.Flag.number;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.ExternalCommand;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;

/** {@code watch}. */
public final class WatchCommand implements CommandHandler {
    /** The flags, also of the lines of an interactive watch. */
    static final List<Flag> FLAGS = List.of(
            flag("prefix", "all keys with the prefix KEY"),
            number("rev", 0, "start at this revision (0: the next)").taking("REVISION"),
            flag("prev-kv", "print the value before each change as well"),
            flag("progress-notify", "print periodic progress notifications while nothing changes"),
            flag("interactive", "read commands from standard input: 'watch KEY' and 'progress'")
                    .or('i'));

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("watch", "KEY [RANGE_END] [-- COMMAND ARGUMENT...]", "Watch keys and print their changes")
                        .details("""
                                Runs until interrupted. A COMMAND is run for each change, with ETCD_WATCH_KEY, ETCD_WATCH_VALUE,
                                ETCD_WATCH_EVENT_TYPE and ETCD_WATCH_REVISION. KEY and RANGE_END may come from the environment
                                variables ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END.
                                """)
                        .examples("""
                                kvorumctl watch greeting
                                kvorumctl watch conf/ --prefix --rev 2            # all changes since revision 2
                                kvorumctl watch conf/ --prefix -- ./reload.sh     # run a command for each change
                                """),
                new WatchCommand(),
                FLAGS.toArray(Flag[]::new));
    }

    @Override
    public int run(Invocation call) {
        call.ownVariables(WatchWords.Variables.NAMES);
        var variables = WatchWords.Variables.of(call.variables());
        if (call.values().is("interactive")) {
            return new InteractiveWatch(call, variables).run();
        }
        WatchWords words = WatchWords.of(call.arguments(), call.raw(), variables);
        ExternalCommand.check(words.external(), call);
        call.client();
        WatchCreateRequest request = request(words.keys(), call.values());
        try (var stream = call.client().watch(request)) {
            if (!new WatchPrinter(call, words.external()).print(stream)) {
                return INTERRUPTED_BY_SIGNAL;
            }
        }
        throw new CommandFailure(CommandFailure.INTERRUPTED, "watch is canceled by the server");
    }

    /** Returns the request; fails if keys and flags exclude each other. */
    static WatchCreateRequest request(List<String> keys, Values flags) {
        if (keys.isEmpty()) {
            throw CommandFailure.badArguments(WatchWords.NO_KEY);
        }
        if (keys.size() == 2 && flags.is("prefix")) {
            throw CommandFailure.badArguments("RANGE_END and --prefix are mutually exclusive");
        }
        ByteString key = Utf8.bytes(keys.get(0));
        KeySpan span = flags.is("prefix")
                ? KeySpan.below(key)
                : new KeySpan(key, keys.size() == 2 ? Utf8.bytes(keys.get(1)) : ByteString.EMPTY);
        return WatchCreateRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setStartRevision(flags.number("rev"))
                .setPrevKv(flags.is("prev-kv"))
                .setProgressNotify(flags.is("progress-notify"))
                .build();
    }
}
