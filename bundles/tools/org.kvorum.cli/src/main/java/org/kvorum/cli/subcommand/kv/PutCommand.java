// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.kv;

import static org.kvorum.cli.flags.Flag.flag;
import static org.kvorum.cli.flags.Flag.text;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Ids;
import org.kvorum.cli.reply.PutReply;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.PutResponse;

/** {@code put}. */
public final class PutCommand implements CommandHandler {
    private static final String NO_VALUE = "VALUE is missing, and there is none on standard input";

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("put", "KEY [VALUE]", "Write a key")
                        .details("Without VALUE, the value is read from standard input.")
                        .examples("""
                                kvorumctl put greeting hello
                                date | kvorumctl put now
                                kvorumctl put -- offset -5     # arguments after -- are not flags
                                """),
                new PutCommand(),
                text("lease", "0", "delete the key when this lease expires").taking("ID"),
                flag("prev-kv", "print the key and value that are replaced"),
                flag("ignore-value", "keep the value, change only the lease"),
                flag("ignore-lease", "keep the lease, change only the value"));
    }

    @Override
    public int run(Invocation call) {
        call.refuseSurplus(call.arguments());
        PutRequest request = request(call.arguments(), call.values(), call.input());
        call.show(new PutReply(call.ask(ApiMethod.PUT, PutResponse.parser(), request)));
        return 0;
    }

    static PutRequest request(List<String> arguments, Values flags, InputStream input) {
        if (arguments.isEmpty()) {
            throw CommandFailure.badArguments("KEY is missing");
        }
        boolean ignoreValue = flags.is("ignore-value");
        if (ignoreValue && arguments.size() > 1) {
            throw CommandFailure.badArguments("--ignore-value and VALUE are mutually exclusive");
        }
        return PutRequest.newBuilder()
                .setKey(Utf8.bytes(arguments.get(0)))
                .setValue(ignoreValue ? ByteString.EMPTY : value(arguments, input))
                .setLease(Ids.lease(flags.text("lease"), "lease ID"))
                .setPrevKv(flags.is("prev-kv"))
                .setIgnoreValue(ignoreValue)
                .setIgnoreLease(flags.is("ignore-lease"))
                .build();
    }

    private static ByteString value(List<String> arguments, InputStream input) {
        if (arguments.size() > 1) {
            return Utf8.bytes(arguments.get(1));
        }
        try {
            ByteString value = ByteString.readFrom(input);
            if (!value.isEmpty()) {
                return value;
            }
        } catch (IOException failure) {
            throw CommandFailure.badArguments(NO_VALUE);
        }
        throw CommandFailure.badArguments(NO_VALUE);
    }
}
