// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.ByteString;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.proto.authpb.Permission;
import org.kvorum.proto.etcdserverpb.AuthRoleGetResponse;

/**
 * The permissions of a role.
 *
 * @param role its name
 * @param protobuf the message
 */
public record RoleReply(String role, AuthRoleGetResponse protobuf) implements Reply {
    private static final String ALL = "\t[, <open ended>";

    @Override
    public void simple(SimplePrinter simple) {
        simple.line("Role " + role);
        if (role.equals("root") && protobuf.getPermCount() == 0) {
            simple.line("KV Read:").line(ALL).line("KV Write:").line(ALL);
            return;
        }
        simple.line("KV Read:");
        permissions(simple, Permission.Type.READ);
        simple.line("KV Write:");
        permissions(simple, Permission.Type.WRITE);
    }

    private void permissions(SimplePrinter simple, Permission.Type type) {
        for (Permission permission : protobuf.getPermList()) {
            if (permission.getPermType() == type || permission.getPermType() == Permission.Type.READWRITE) {
                permission(simple, permission);
            }
        }
    }

    private void permission(SimplePrinter simple, Permission permission) {
        ByteString key = permission.getKey();
        ByteString end = permission.getRangeEnd();
        if (end.isEmpty()) {
            simple.output().text("\t").line(key);
            return;
        }
        simple.output().text("\t[").bytes(key).text(", ");
        if (end.equals(KeySpan.ZERO)) {
            simple.output().text("<open ended>");
        } else {
            simple.output().bytes(end).text(")");
        }
        if (!key.isEmpty() && KeySpan.below(key).end().equals(end)) {
            simple.output().text(" (prefix ").bytes(key).text(")");
        }
        simple.line("");
    }

    @Override
    public void fields(Fields fields) {
        fields.header(protobuf.getHeader());
        for (Permission permission : protobuf.getPermList()) {
            fields.plain("PermType", " " + permission.getPermType())
                    .quoted("Key", permission.getKey())
                    .quoted("RangeEnd", permission.getRangeEnd());
        }
    }
}
