// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.kv;

import static org.kvorum.cli.flags.Flag.flag;

import org.kvorum.api.member.Method;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Verb;
import org.kvorum.cli.reply.TxnReply;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.TxnResponse;

/** {@code txn}. */
public final class TxnVerb implements Verb {
    /** Returns the command. */
    public static Command command() {
        return Command.of(
                Manual.of("txn", "", "Run several operations at once, depending on conditions")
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
                new TxnVerb(),
                flag("interactive", "ask for each list").or('i'));
    }

    @Override
    public int run(Call call) {
        call.refuseArguments();
        call.client();
        TxnRequest request = new TxnScript(call).read();
        call.show(new TxnReply(
                call.client().askPatiently(CommandFailure.ERROR, Method.TXN, TxnResponse.parser(), request)));
        return 0;
    }
}
