// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.kv;

import static org.kvorum.cli.flags.Flag.flag;
import static org.kvorum.cli.flags.Flag.number;
import static org.kvorum.cli.flags.Flag.text;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Consistency;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.reply.GetReply;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.RangeStreamResponse;

/** {@code get}. */
public final class GetCommand implements CommandHandler {
    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("get", "KEY [RANGE_END]", "Read keys by name, prefix or range")
                        .details("Prints each key and its value on lines of their own. A range ends before RANGE_END.")
                        .examples("""
                                kvorumctl get greeting
                                kvorumctl get conf/ --prefix --keys-only   # names of all keys below conf/
                                kvorumctl get greeting --rev 3 -w json     # as it was at revision 3
                                """),
                new GetCommand(),
                flag("prefix", "all keys with the prefix KEY"),
                flag("from-key", "all keys greater than or equal to KEY"),
                number("limit", 0, "print at most N keys (0: all)"),
                number("rev", 0, "read at this revision (0: the latest)").taking("REVISION"),
                flag("keys-only", "do not print values"),
                flag("print-value-only", "do not print keys"),
                flag("count-only", "print only the number of keys; requires -w fields"),
                text("sort-by", "", "CREATE, KEY, MODIFY, VALUE or VERSION").taking("FIELD"),
                text("order", "", "ASCEND or DESCEND").taking("ORDER"),
                text("consistency", "l", "l: linearizable; s: serializable, faster but possibly stale")
                        .taking("l|s"),
                number("min-create-rev", 0, "only keys created at this revision or later")
                        .taking("REVISION"),
                number("max-create-rev", 0, "only keys created at this revision or before")
                        .taking("REVISION"),
                number("min-mod-rev", 0, "only keys last changed at this revision or later")
                        .taking("REVISION"),
                number("max-mod-rev", 0, "only keys last changed at this revision or before")
                        .taking("REVISION"),
                flag("stream", "stream a large range in chunks; the server must support RangeStream"));
    }

    @Override
    public int run(Invocation call) {
        call.refuseSurplus(call.arguments());
        Values flags = call.values();
        RangeRequest request = request(call.arguments(), flags);
        RangeResponse response = flags.is("stream")
                ? inParts(call.client(), request)
                : call.ask(ApiMethod.RANGE, RangeResponse.parser(), request);
        if (flags.is("count-only") && call.format() != OutputFormat.FIELDS) {
            throw CommandFailure.badArguments("--count-only requires -w fields");
        }
        if (flags.is("print-value-only") && call.format() != OutputFormat.SIMPLE) {
            throw CommandFailure.badArguments("--print-value-only requires -w simple");
        }
        call.show(new GetReply(response), flags.is("print-value-only"));
        return 0;
    }

    /** Calls RangeStream, and returns all its parts as one response. */
    private static RangeResponse inParts(BlockingClient client, RangeRequest request) {
        var whole = RangeResponse.newBuilder();
        try (var parts = client.stream(
                Optional.empty(), client.timeout(), ApiMethod.RANGE_STREAM, RangeStreamResponse.parser(), request)) {
            for (var part = parts.next(); part.isPresent(); part = parts.next()) {
                whole.mergeFrom(part.get().getRangeResponse());
            }
        }
        return whole.build();
    }

    static RangeRequest request(List<String> arguments, Values flags) {
        if (arguments.isEmpty()) {
            throw CommandFailure.badArguments("KEY is missing");
        }
        KeySpan.check(flags);
        if (flags.is("keys-only") && flags.is("count-only")) {
            throw CommandFailure.badArguments("--keys-only and --count-only are mutually exclusive");
        }
        var request = RangeRequest.newBuilder().setSerializable(Consistency.serializable(flags));
        KeySpan span = KeySpan.of(arguments, flags);
        request.setKey(span.key())
                .setRangeEnd(span.end())
                .setLimit(flags.number("limit"))
                .setRevision(Math.max(0, flags.number("rev")))
                .setKeysOnly(flags.is("keys-only"))
                .setCountOnly(flags.is("count-only"));
        sort(request, flags);
        bounds(request, flags);
        return request.build();
    }

    private static void sort(RangeRequest.Builder request, Values flags) {
        String order = flags.text("order");
        RangeRequest.SortOrder sortOrder = switch (order.toUpperCase(Locale.ROOT)) {
            case "ASCEND" -> RangeRequest.SortOrder.ASCEND;
            case "DESCEND" -> RangeRequest.SortOrder.DESCEND;
            case "" -> RangeRequest.SortOrder.NONE;
            default ->
                throw new CommandFailure(
                        CommandFailure.BAD_FEATURE, "--order must be ASCEND or DESCEND, not " + GoQuote.quote(order));
        };
        String by = flags.text("sort-by");
        RangeRequest.SortTarget target = switch (by.toUpperCase(Locale.ROOT)) {
            case "CREATE" -> RangeRequest.SortTarget.CREATE;
            case "KEY", "" -> RangeRequest.SortTarget.KEY;
            case "MODIFY" -> RangeRequest.SortTarget.MOD;
            case "VALUE" -> RangeRequest.SortTarget.VALUE;
            case "VERSION" -> RangeRequest.SortTarget.VERSION;
            default ->
                throw new CommandFailure(
                        CommandFailure.BAD_FEATURE,
                        "--sort-by must be CREATE, KEY, MODIFY, VALUE or VERSION, not " + GoQuote.quote(by));
        };
        // the server returns keys in ascending order by default
        boolean byDefault = target == RangeRequest.SortTarget.KEY && sortOrder == RangeRequest.SortOrder.ASCEND;
        request.setSortTarget(target).setSortOrder(byDefault ? RangeRequest.SortOrder.NONE : sortOrder);
    }

    private static void bounds(RangeRequest.Builder request, Values flags) {
        long minCreate = flags.number("min-create-rev");
        long maxCreate = flags.number("max-create-rev");
        long minMod = flags.number("min-mod-rev");
        long maxMod = flags.number("max-mod-rev");
        ordered("create", minCreate, maxCreate);
        ordered("mod", minMod, maxMod);
        request.setMinCreateRevision(Math.max(0, minCreate))
                .setMaxCreateRevision(Math.max(0, maxCreate))
                .setMinModRevision(Math.max(0, minMod))
                .setMaxModRevision(Math.max(0, maxMod));
    }

    private static void ordered(String what, long min, long max) {
        if (max > 0 && min > max) {
            throw new CommandFailure(
                    CommandFailure.BAD_FEATURE,
                    "--min-" + what + "-rev " + min + " is greater than --max-" + what + "-rev " + max);
        }
    }
}
