// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.auth;

import static org.kvorum.cli.flags.Flag.flag;
import static org.kvorum.cli.flags.Flag.text;

import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.cli.reply.LinesReply;
import org.kvorum.proto.etcdserverpb.AuthUserChangePasswordRequest;
import org.kvorum.proto.etcdserverpb.AuthUserChangePasswordResponse;
import org.kvorum.proto.etcdserverpb.AuthUserDeleteRequest;
import org.kvorum.proto.etcdserverpb.AuthUserDeleteResponse;
import org.kvorum.proto.etcdserverpb.AuthUserGetRequest;
import org.kvorum.proto.etcdserverpb.AuthUserGetResponse;
import org.kvorum.proto.etcdserverpb.AuthUserGrantRoleRequest;
import org.kvorum.proto.etcdserverpb.AuthUserGrantRoleResponse;
import org.kvorum.proto.etcdserverpb.AuthUserListRequest;
import org.kvorum.proto.etcdserverpb.AuthUserListResponse;
import org.kvorum.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import org.kvorum.proto.etcdserverpb.AuthUserRevokeRoleResponse;

/** {@code user}. */
public final class UserCommand {
    private static final Flag INTERACTIVE =
            Flag.of("interactive", Kind.SWITCH, "true", "prompt on the terminal; false: read standard input");

    private UserCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("user", "", "Manage users and their roles"),
                Subcommand.of(
                        Manual.of("add", "NAME[:PASSWORD]", "Create a user").examples("""
                                kvorumctl user add alice              # prompts for the password
                                kvorumctl user add bob:secret
                                kvorumctl user add ci --no-password   # for clients with a certificate
                                """),
                        new UserAdd(),
                        text("new-user-password", "", "password, instead of NAME:PASSWORD")
                                .taking("PASSWORD"),
                        flag("no-password", "allow only a client certificate with this common name"),
                        INTERACTIVE),
                Subcommand.of(
                        Manual.of("grant-role", "USER ROLE", "Add to a user's roles")
                                .examples("kvorumctl user grant-role alice ops"),
                        UserCommand::grant),
                Subcommand.of(
                        Manual.of("revoke-role", "USER ROLE", "Remove one of a user's roles")
                                .examples("kvorumctl user revoke-role alice ops"),
                        UserCommand::revoke),
                Subcommand.of(
                        Manual.of("passwd", "USER", "Change a password").examples("""
                                kvorumctl user passwd alice
                                echo secret | kvorumctl user passwd alice --interactive=false
                                """),
                        UserCommand::changePassword,
                        INTERACTIVE),
                Subcommand.of(
                        Manual.of("get", "USER", "Show the roles of a user").examples("""
                                kvorumctl user get alice
                                kvorumctl user get alice --detail
                                """),
                        UserCommand::get,
                        flag("detail", "show the permissions of each role")),
                Subcommand.of(
                        Manual.of("list", "", "Print the user names").examples("kvorumctl user list"),
                        UserCommand::list),
                Subcommand.of(
                        Manual.of("delete", "USER", "Delete a user").examples("kvorumctl user delete alice"),
                        UserCommand::delete));
    }

    private static int delete(Invocation call) {
        String name = call.only("USER");
        var request = AuthUserDeleteRequest.newBuilder().setName(name).build();
        return call.confirm(
                ApiMethod.USER_DELETE, AuthUserDeleteResponse.parser(), request, "User " + name + " deleted");
    }

    private static int get(Invocation call) {
        String name = call.only("USER");
        AuthUserGetResponse user = call.askWithoutTimeout(
                ApiMethod.USER_GET,
                AuthUserGetResponse.parser(),
                AuthUserGetRequest.newBuilder().setName(name).build());
        if (!call.values().is("detail")) {
            String roles = String.join(" ", user.getRolesList());
            call.show(new LinesReply(user, List.of("User: " + name, "Roles:" + (roles.isEmpty() ? "" : " " + roles))));
            return 0;
        }
        call.output().line("User: " + name);
        for (String role : user.getRolesList()) {
            call.output().print("");
            RoleCommand.show(call, role);
        }
        call.output().flush();
        return 0;
    }

    private static int list(Invocation call) {
        call.refuseArguments();
        AuthUserListResponse users = call.askWithoutTimeout(
                ApiMethod.USER_LIST, AuthUserListResponse.parser(), AuthUserListRequest.getDefaultInstance());
        call.show(new LinesReply(users, users.getUsersList()));
        return 0;
    }

    private static int changePassword(Invocation call) {
        String name = call.only("USER");
        var request = AuthUserChangePasswordRequest.newBuilder()
                .setName(name)
                .setPassword(UserAdd.askPassword(call, name))
                .build();
        return call.confirm(
                ApiMethod.USER_CHANGE_PASSWORD, AuthUserChangePasswordResponse.parser(), request, "Password updated");
    }

    private static int grant(Invocation call) {
        requireUserAndRole(call);
        String user = call.arguments().get(0);
        String role = call.arguments().get(1);
        var request = AuthUserGrantRoleRequest.newBuilder()
                .setUser(user)
                .setRole(role)
                .build();
        return call.confirm(
                ApiMethod.USER_GRANT_ROLE,
                AuthUserGrantRoleResponse.parser(),
                request,
                "Role " + role + " is granted to user " + user);
    }

    private static int revoke(Invocation call) {
        requireUserAndRole(call);
        String user = call.arguments().get(0);
        String role = call.arguments().get(1);
        var request = AuthUserRevokeRoleRequest.newBuilder()
                .setName(user)
                .setRole(role)
                .build();
        return call.confirm(
                ApiMethod.USER_REVOKE_ROLE,
                AuthUserRevokeRoleResponse.parser(),
                request,
                "Role " + role + " is revoked from user " + user);
    }

    private static void requireUserAndRole(Invocation call) {
        call.requireAtLeast(List.of("USER", "ROLE"));
        call.requireAtMost(2);
    }
}
