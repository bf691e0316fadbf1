// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.auth;

import static org.kvorum.cli.flags.Flag.flag;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Locale;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.reply.RoleListReply;
import org.kvorum.cli.reply.RoleReply;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.authpb.Permission;
import org.kvorum.proto.etcdserverpb.AuthRoleAddRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleAddResponse;
import org.kvorum.proto.etcdserverpb.AuthRoleDeleteRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleDeleteResponse;
import org.kvorum.proto.etcdserverpb.AuthRoleGetRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleGetResponse;
import org.kvorum.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import org.kvorum.proto.etcdserverpb.AuthRoleListRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleListResponse;
import org.kvorum.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleRevokePermissionResponse;

/** {@code role}. */
public final class RoleCommand {
    private static final Flag PREFIX = flag("prefix", "all keys with the prefix KEY");
    private static final Flag FROM_KEY = flag("from-key", "all keys greater than or equal to KEY");

    private RoleCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("role", "", "Manage roles and their permissions"),
                Subcommand.of(
                        Manual.of("add", "ROLE", "Create a role").examples("kvorumctl role add ops"), RoleCommand::add),
                Subcommand.of(
                        Manual.of(
                                        "grant-permission",
                                        "ROLE read|write|readwrite KEY [RANGE_END]",
                                        "Grant a role permission on keys")
                                .examples("""
                                        kvorumctl role grant-permission ops readwrite conf/ --prefix
                                        kvorumctl role grant-permission guest read greeting
                                        """),
                        RoleCommand::grant,
                        PREFIX,
                        FROM_KEY),
                Subcommand.of(
                        Manual.of("revoke-permission", "ROLE KEY [RANGE_END]", "Remove one of a role's permissions")
                                .details("KEY and RANGE_END must match the granted permission.")
                                .examples("""
                                        kvorumctl role revoke-permission ops conf/ --prefix
                                        kvorumctl role revoke-permission guest greeting
                                        """),
                        RoleCommand::revoke,
                        PREFIX,
                        FROM_KEY),
                Subcommand.of(
                        Manual.of("get", "ROLE", "Show the permissions of a role")
                                .examples("kvorumctl role get ops"),
                        RoleCommand::get),
                Subcommand.of(
                        Manual.of("list", "", "Print the role names").examples("kvorumctl role list"),
                        RoleCommand::list),
                Subcommand.of(
                        Manual.of("delete", "ROLE", "Delete a role").examples("kvorumctl role delete ops"),
                        RoleCommand::delete));
    }

    private static int add(Invocation call) {
        String name = call.only("ROLE");
        var request = AuthRoleAddRequest.newBuilder().setName(name).build();
        return call.confirm(ApiMethod.ROLE_ADD, AuthRoleAddResponse.parser(), request, "Role " + name + " created");
    }

    private static int delete(Invocation call) {
        String name = call.only("ROLE");
        var request = AuthRoleDeleteRequest.newBuilder().setRole(name).build();
        return call.confirm(
                ApiMethod.ROLE_DELETE, AuthRoleDeleteResponse.parser(), request, "Role " + name + " deleted");
    }

    private static int get(Invocation call) {
        show(call, call.only("ROLE"));
        return 0;
    }

    /** Prints the permissions of a role. */
    static void show(Invocation call, String name) {
        var request = AuthRoleGetRequest.newBuilder().setRole(name).build();
        call.show(
                new RoleReply(name, call.askWithoutTimeout(ApiMethod.ROLE_GET, AuthRoleGetResponse.parser(), request)));
    }

    private static int list(Invocation call) {
        call.refuseArguments();
        call.show(new RoleListReply(call.askWithoutTimeout(
                ApiMethod.ROLE_LIST, AuthRoleListResponse.parser(), AuthRoleListRequest.getDefaultInstance())));
        return 0;
    }

    private static int grant(Invocation call) {
        List<String> words = call.arguments();
        call.requireAtLeast(List.of("ROLE", "read, write or readwrite", "KEY"));
        var permission = Permission.newBuilder().setPermType(type(words.get(1)));
        KeySpan span = span(words.subList(2, words.size()), call.values());
        permission.setKey(span.key()).setRangeEnd(span.end());
        var request = AuthRoleGrantPermissionRequest.newBuilder()
                .setName(words.get(0))
                .setPerm(permission)
                .build();
        return call.confirm(
                ApiMethod.ROLE_GRANT_PERMISSION,
                AuthRoleGrantPermissionResponse.parser(),
                request,
                "Role " + words.get(0) + " updated");
    }

    private static Permission.Type type(String word) {
        return switch (word.toUpperCase(Locale.ROOT)) {
            case "READ" -> Permission.Type.READ;
            case "WRITE" -> Permission.Type.WRITE;
            case "READWRITE" -> Permission.Type.READWRITE;
            default ->
                throw CommandFailure.badArguments(
                        "the permission must be read, write or readwrite, not " + GoQuote.quote(word));
        };
    }

    private static int revoke(Invocation call) {
        List<String> words = call.arguments();
        call.requireAtLeast(List.of("ROLE", "KEY"));
        KeySpan span = span(words.subList(1, words.size()), call.values());
        var request = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(words.get(0))
                .setKey(span.key())
                .setRangeEnd(span.end())
                .build();
        return call.confirm(
                ApiMethod.ROLE_REVOKE_PERMISSION,
                AuthRoleRevokePermissionResponse.parser(),
                request,
                revoked(words.get(0), words.get(1), span.end()));
    }

    private static String revoked(String role, String key, ByteString end) {
        if (end.isEmpty()) {
            return "Permission of key " + key + " is revoked from role " + role;
        }
        String until = end.equals(KeySpan.ZERO) ? "<open ended>" : end.toStringUtf8() + ")";
        return "Permission of range [" + key + ", " + until + " is revoked from role " + role;
    }

    /** Returns the keys of a permission. */
    private static KeySpan span(List<String> words, Values flags) {
        boolean prefix = flags.is("prefix");
        boolean fromKey = flags.is("from-key");
        if (words.size() == 1 || words.get(0).isEmpty()) {
            KeySpan.check(flags);
        }
        ByteString key = Utf8.bytes(words.get(0));
        if (key.isEmpty()) {
            return new KeySpan(KeySpan.ZERO, prefix || fromKey ? KeySpan.ZERO : ByteString.EMPTY);
        }
        return KeySpan.of(words, flags);
    }
}
