// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.kv;

import static org.kvorum.cli.flags.Flag.flag;

import java.time.Duration;
import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.reply.DelReply;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.DeleteRangeResponse;

/** {@code del}. */
public final class DelCommand implements CommandHandler {
    private static final Duration TIME_TO_CANCEL = Duration.ofSeconds(2);

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("del", "KEY [RANGE_END]", "Delete keys by name, prefix or range")
                        .details("Prints how many keys were deleted. A range ends before RANGE_END.")
                        .examples("""
                                kvorumctl del greeting
                                kvorumctl del conf/ --prefix --prev-kv   # print what is deleted
                                kvorumctl del a c --range                # a, a1, b, but not c
                                """),
                new DelCommand(),
                flag("prefix", "all keys with the prefix KEY"),
                flag("from-key", "all keys greater than or equal to KEY"),
                flag("range", "do not wait two seconds before a range is deleted"),
                flag("prev-kv", "print the deleted keys and values"));
    }

    @Override
    public int run(Invocation call) {
        call.refuseSurplus(call.arguments());
        DeleteRangeRequest request = request(call, call.arguments(), call.values());
        call.show(new DelReply(call.ask(ApiMethod.DELETE_RANGE, DeleteRangeResponse.parser(), request)));
        return 0;
    }

    /** Returns the request. Warns and waits before a range is deleted, unless {@code --range} is given. */
    static DeleteRangeRequest request(Invocation call, List<String> arguments, Values flags) {
        DeleteRangeRequest request = request(arguments, flags);
        if (arguments.size() > 1 && !flags.is("range")) {
            call.errors()
                    .line("Warning: deleting all keys from " + GoQuote.quote(arguments.get(0)) + " to "
                            + GoQuote.quote(arguments.get(1))
                            + " in 2 seconds. Press Ctrl-C to cancel; --range suppresses this warning.")
                    .flush();
            if (call.stop(TIME_TO_CANCEL)) {
                throw new CommandFailure(CommandFailure.INTERRUPTED, "nothing was deleted");
            }
        }
        return request;
    }

    private static DeleteRangeRequest request(List<String> arguments, Values flags) {
        if (arguments.isEmpty() || arguments.size() > 2) {
            throw CommandFailure.badArguments(
                    arguments.isEmpty() ? "KEY is missing" : "expected at most two arguments, KEY and RANGE_END");
        }
        KeySpan.check(flags);
        KeySpan span = KeySpan.of(arguments, flags);
        return DeleteRangeRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setPrevKv(flags.is("prev-kv"))
                .build();
    }
}
