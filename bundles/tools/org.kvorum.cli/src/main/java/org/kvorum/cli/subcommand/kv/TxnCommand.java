// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.kv;

import static org.kvorum.cli.flags.Flag.flag;

import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.TxnReply;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.TxnResponse;

/** {@code txn}. */
public final class TxnCommand implements CommandHandler {
    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("txn", "", "Run several operations atomically in a conditional transaction")
                        .details("""
                                Reads three lists from standard input, with an empty line after each:

                                  mod("greeting") > "2"    Conditions: value, version, create, mod (revisions) or lease
                                                           of a key, then =, !=, < or >, and a value in quotes.
                                  put greeting "hi again"  What to do if all are true: get, put and del with their flags.

                                  get greeting             What to do otherwise.
                                """)
                        .examples("""
                                printf '\\nput a 1\\nput b 2\\n\\n\\n' | kvorumctl txn                   # both or none
                                printf 'version("c") = "0"\\n\\nput c 1\\n\\nget c\\n\\n' | kvorumctl txn   # only if c is new
                                """),
                new TxnCommand(),
                flag("interactive", "prompt for each list").or('i'));
    }

    @Override
    public int run(Invocation call) {
        call.refuseArguments();
        call.client();
        TxnRequest request = new TxnScript(call).read();
        call.show(new TxnReply(call.askWithoutTimeout(ApiMethod.TXN, TxnResponse.parser(), request)));
        return 0;
    }
}
