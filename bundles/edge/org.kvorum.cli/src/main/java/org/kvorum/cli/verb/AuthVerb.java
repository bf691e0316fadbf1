// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb;

import java.util.List;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.reply.Listed;
import org.kvorum.proto.etcdserverpb.AuthDisableRequest;
import org.kvorum.proto.etcdserverpb.AuthEnableRequest;
import org.kvorum.proto.etcdserverpb.AuthGrpc;
import org.kvorum.proto.etcdserverpb.AuthRoleAddRequest;
import org.kvorum.proto.etcdserverpb.AuthStatusRequest;
import org.kvorum.proto.etcdserverpb.AuthStatusResponse;
import org.kvorum.proto.etcdserverpb.AuthUserGrantRoleRequest;

final class AuthVerb {
    private static final String ROOT = "root";

    private AuthVerb() {}

    static Command command() {
        return Command.family(
                Manual.of("auth", "", "Turn authentication on and off"),
                Command.of(
                        Manual.of("enable", "", "Require a user for every request")
                                .details(
                                        "There must be a user 'root'. It gets the role 'root' if it does not have it yet.")
                                .examples("""
                                        kvorumctl auth enable
                                        kvorumctl user add root:secret && kvorumctl auth enable
                                        """),
                        AuthVerb::enable),
                Command.of(
                        Manual.of("disable", "", "Let everybody read and write everything")
                                .examples("""
                                kvorumctl --user root:secret auth disable
                                kvorumctl --user root auth disable          # asks for the password
                                """),
                        AuthVerb::disable),
                Command.of(
                        Manual.of("status", "", "Show whether authentication is on")
                                .examples("""
                                kvorumctl auth status
                                kvorumctl auth status -w json
                                """),
                        AuthVerb::status));
    }

    private static int status(Call call) {
        call.refuseArguments();
        AuthStatusResponse status =
                call.client().ask(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
        call.show(new Listed(
                status,
                List.of(
                        "Authentication Status: " + status.getEnabled(),
                        "AuthRevision: " + Long.toUnsignedString(status.getAuthRevision()))));
        return 0;
    }

    private static int disable(Call call) {
        call.refuseArguments();
        call.client().ask(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
        call.output().line("Authentication Disabled").flush();
        return 0;
    }

    /**
     * Enables authentication. If the server refuses because the user root lacks the role root, grants the role and
     * tries again.
     */
    private static int enable(Call call) {
        call.refuseArguments();
        try {
            call.client().ask(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        } catch (CommandFailure refused) {
            if (!refused.text().equals("etcdserver: root user does not have root role")) {
                throw refused;
            }
            call.client()
                    .ask(
                            AuthGrpc.getRoleAddMethod(),
                            AuthRoleAddRequest.newBuilder().setName(ROOT).build());
            call.client()
                    .ask(
                            AuthGrpc.getUserGrantRoleMethod(),
                            AuthUserGrantRoleRequest.newBuilder()
                                    .setUser(ROOT)
                                    .setRole(ROOT)
                                    .build());
            call.client().ask(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        }
        call.output().line("Authentication Enabled").flush();
        return 0;
    }
}
