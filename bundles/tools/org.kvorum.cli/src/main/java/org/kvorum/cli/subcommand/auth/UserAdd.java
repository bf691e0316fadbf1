// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.auth;

import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.CommandHost;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Lines;
import org.kvorum.proto.authpb.UserAddOptions;
import org.kvorum.proto.etcdserverpb.AuthUserAddRequest;
import org.kvorum.proto.etcdserverpb.AuthUserAddResponse;

final class UserAdd implements CommandHandler {
    @Override
    public int run(Invocation call) {
        AuthUserAddRequest request = request(call, call.only("NAME"), call.values());
        return call.confirm(
                ApiMethod.USER_ADD, AuthUserAddResponse.parser(), request, "User " + request.getName() + " created");
    }

    private static AuthUserAddRequest request(Invocation call, String word, Values flags) {
        var request = AuthUserAddRequest.newBuilder()
                .setOptions(UserAddOptions.newBuilder().setNoPassword(flags.is("no-password")));
        if (flags.is("no-password")) {
            return request.setName(word).build();
        }
        String given = flags.text("new-user-password");
        if (!given.isEmpty()) {
            return request.setName(word).setPassword(given).build();
        }
        int colon = word.indexOf(':');
        if (colon < 0) {
            return request.setName(word).setPassword(askPassword(call, word)).build();
        }
        if (colon == 0) {
            throw CommandFailure.badArguments("NAME is empty");
        }
        return request.setName(word.substring(0, colon))
                .setPassword(word.substring(colon + 1))
                .build();
    }

    /** Asks twice at the terminal, or reads a line of standard input with {@code --interactive=false}. */
    static String askPassword(Invocation call, String name) {
        if (!call.values().is("interactive")) {
            return new Lines(call.input()).last().strip();
        }
        String password = ask(call, "Password of " + name + ": ");
        if (password.isEmpty()) {
            throw CommandFailure.badArguments("the password is empty");
        }
        if (!ask(call, "Type password of " + name + " again for confirmation: ").equals(password)) {
            throw CommandFailure.badArguments("the passwords do not match");
        }
        return password;
    }

    private static String ask(Invocation call, String prompt) {
        CommandHost host = call.execution().host();
        return host.askPassword(prompt)
                .orElseThrow(() -> CommandFailure.badArguments(
                        "cannot prompt for the password: use NAME:PASSWORD, or --interactive=false to read"
                                + " standard input"));
    }
}
