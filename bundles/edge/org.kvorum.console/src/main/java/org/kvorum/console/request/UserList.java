// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.List;
import org.kvorum.api.auth.AuthView;
import org.kvorum.command.KeyPermission;
import org.kvorum.text.Json;

/** Shows all users and roles. */
public record UserList(AuthView auth) {
    public Json all() {
        return new Json()
                .put("users", auth.users().stream().map(this::user).toList())
                .put("roles", auth.roles().stream().map(this::role).toList());
    }

    private Json user(String name) {
        return new Json()
                .put("name", name)
                .put("password", auth.hasPassword(name))
                .put("roles", auth.rolesOf(name).orElse(List.of()));
    }

    private Json role(String name) {
        var permissions = auth.permissionsOf(name).orElse(List.of());
        return new Json()
                .put("name", name)
                .put("permissions", permissions.stream().map(UserList::json).toList());
    }

    static Json json(KeyPermission permission) {
        int type = permission.type();
        return new Json()
                .put("key", Base64Text.encode(permission.keys().key()))
                .put("end", Base64Text.encode(permission.keys().rangeEnd()))
                .put("read", type == KeyPermission.READ || type == KeyPermission.READ_WRITE)
                .put("write", type == KeyPermission.WRITE || type == KeyPermission.READ_WRITE);
    }
}
