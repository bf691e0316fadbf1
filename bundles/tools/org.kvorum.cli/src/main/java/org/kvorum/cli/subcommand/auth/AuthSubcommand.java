// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.auth;

import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.LinesReply;
import org.kvorum.proto.etcdserverpb.AuthDisableRequest;
import org.kvorum.proto.etcdserverpb.AuthDisableResponse;
import org.kvorum.proto.etcdserverpb.AuthEnableRequest;
import org.kvorum.proto.etcdserverpb.AuthEnableResponse;
import org.kvorum.proto.etcdserverpb.AuthRoleAddRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleAddResponse;
import org.kvorum.proto.etcdserverpb.AuthStatusRequest;
import org.kvorum.proto.etcdserverpb.AuthStatusResponse;
import org.kvorum.proto.etcdserverpb.AuthUserGrantRoleRequest;
import org.kvorum.proto.etcdserverpb.AuthUserGrantRoleResponse;

/** {@code auth}. */
public final class AuthSubcommand {
    private static final String ROOT = "root";

    private AuthSubcommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("auth", "", "Control whether clients must authenticate"),
                Subcommand.of(
                        Manual.of("enable", "", "Enable authentication")
                                .details(
                                        "The user 'root' must exist. It is granted the role 'root' if it does not have it yet.")
                                .examples("""
                                        kvorumctl auth enable
                                        kvorumctl user add root:secret && kvorumctl auth enable
                                        """),
                        AuthSubcommand::enable),
                Subcommand.of(
                        Manual.of("disable", "", "Disable authentication").examples("""
                                kvorumctl --user root:secret auth disable
                                kvorumctl --user root auth disable          # prompts for the password
                                """), AuthSubcommand::disable),
                Subcommand.of(
                        Manual.of("status", "", "Show whether authentication is enabled")
                                .examples("""
                                kvorumctl auth status
                                kvorumctl auth status -w json
                                """),
                        AuthSubcommand::status));
    }

    private static int status(Invocation call) {
        call.refuseArguments();
        AuthStatusResponse status =
                call.ask(ApiMethod.AUTH_STATUS, AuthStatusResponse.parser(), AuthStatusRequest.getDefaultInstance());
        call.show(new LinesReply(
                status,
                List.of(
                        "Authentication Status: " + status.getEnabled(),
                        "AuthRevision: " + Long.toUnsignedString(status.getAuthRevision()))));
        return 0;
    }

    private static int disable(Invocation call) {
        call.refuseArguments();
        call.ask(ApiMethod.AUTH_DISABLE, AuthDisableResponse.parser(), AuthDisableRequest.getDefaultInstance());
        call.output().print("Authentication Disabled");
        return 0;
    }

    /**
     * Enables authentication. If the server rejects because the user root lacks the role root, grants the role and
     * tries again.
     */
    private static int enable(Invocation call) {
        call.refuseArguments();
        try {
            call.ask(ApiMethod.AUTH_ENABLE, AuthEnableResponse.parser(), AuthEnableRequest.getDefaultInstance());
        } catch (CommandFailure refused) {
            if (!refused.text().equals("etcdserver: root user does not have root role")) {
                throw refused;
            }
            call.ask(
                    ApiMethod.ROLE_ADD,
                    AuthRoleAddResponse.parser(),
                    AuthRoleAddRequest.newBuilder().setName(ROOT).build());
            call.ask(
                    ApiMethod.USER_GRANT_ROLE,
                    AuthUserGrantRoleResponse.parser(),
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(ROOT)
                            .setRole(ROOT)
                            .build());
            call.ask(ApiMethod.AUTH_ENABLE, AuthEnableResponse.parser(), AuthEnableRequest.getDefaultInstance());
        }
        call.output().print("Authentication Enabled");
        return 0;
    }
}
