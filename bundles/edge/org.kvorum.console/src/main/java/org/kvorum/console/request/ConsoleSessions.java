// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.auth.Tokens;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.web.WebRequest;
import org.kvorum.command.KeyPermission;
import org.kvorum.settings.Setting;

/** Finds out who has sent a request, by the same rules as over gRPC. Thread-safe. */
public record ConsoleSessions(KvorumMember member, ConsoleServices services) {
    /** Returns the caller of a request. Its call must be ended. */
    CompletableFuture<Caller> identify(WebRequest request, ApiMethod method) {
        var auth = member.users().auth();
        var certificate = services.settings().get(Setting.CLIENT_CERT_AUTH)
                ? request.certificateName()
                : Optional.<String>empty();
        var call = new ClientCall(method.path(), false, certificate.orElse(""), request::remoteAddress);
        var token = Tokens.presented(request.header("Authorization").orElse(""));
        if (!auth.isEnabled()) {
            return CompletableFuture.completedFuture(Caller.unknown().in(call));
        }
        // A certificate that names no user does not authenticate.
        if (token.isEmpty() && certificate.flatMap(auth::rolesOf).isPresent()) {
            return CompletableFuture.completedFuture(
                    Caller.user(certificate.get(), auth.revision(), "").in(call));
        }
        // The login may have happened on another member just now. If that cannot be found out, the token is invalid.
        var applied = token.isEmpty() || auth.knows(token)
                ? CompletableFuture.<Void>completedFuture(null)
                : member.linearizableRead();
        return applied.handle((done, failure) -> auth.identify(token, "").in(call));
    }

    /** Tells the page whether it needs a login, and for whom it shows data. */
    public JsonElement describe(Caller caller) {
        var auth = member.users().auth();
        var roles = auth.rolesOf(caller.username());
        boolean known = auth.checkUser(caller) == null && auth.checkLogin(caller) == null && roles.isPresent();
        boolean valid = known || !auth.isEnabled();
        boolean root = valid && auth.checkRoot(caller) == null;
        var session = new JsonObject();
        session.addProperty("authentication", auth.isEnabled());
        session.addProperty("valid", valid);
        session.addProperty("user", known ? caller.username() : "");
        session.addProperty("root", root);
        session.addProperty("byCertificate", known && caller.token().isEmpty());
        session.addProperty("certificate", Objects.requireNonNull(caller.call()).certificateName());
        session.add("pages", pages());
        session.add("member", self());
        if (known && !root) {
            session.add("permissions", permissions(roles.get()));
        }
        return session;
    }

    private JsonArray pages() {
        var pages = new JsonArray();
        services.pages().forEach(page -> {
            var shown = new JsonObject();
            shown.addProperty("title", page.title());
            shown.addProperty("path", page.path());
            pages.add(shown);
        });
        return pages;
    }

    private JsonObject self() {
        var self = new JsonObject();
        self.addProperty("id", Long.toHexString(member.memberId()));
        self.addProperty("name", services.settings().get(Setting.NAME));
        return self;
    }

    private JsonArray permissions(List<String> roles) {
        var list = new JsonArray();
        roles.stream()
                .flatMap(role -> member.users().auth().permissionsOf(role).orElse(List.of()).stream())
                .distinct()
                .forEach(permission -> {
                    int type = permission.type();
                    var shown = new JsonObject();
                    shown.addProperty("key", Base64Text.encode(permission.keys().key()));
                    shown.addProperty("end", Base64Text.encode(permission.keys().rangeEnd()));
                    shown.addProperty("read", type == KeyPermission.READ || type == KeyPermission.READ_WRITE);
                    shown.addProperty("write", type == KeyPermission.WRITE || type == KeyPermission.READ_WRITE);
                    list.add(shown);
                });
        return list;
    }
}
