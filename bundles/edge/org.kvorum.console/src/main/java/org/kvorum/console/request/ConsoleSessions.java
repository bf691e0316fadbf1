// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.settings.Setting;
import org.kvorum.spi.auth.Tokens;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.text.Json;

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
    public Json describe(Caller caller) {
        var auth = member.users().auth();
        var roles = auth.rolesOf(caller.username());
        boolean known = auth.checkUser(caller) == null && auth.checkLogin(caller) == null && roles.isPresent();
        boolean valid = known || !auth.isEnabled();
        boolean root = valid && auth.checkRoot(caller) == null;
        return new Json()
                .put("authentication", auth.isEnabled())
                .put("valid", valid)
                .put("outdated", known && !isCurrent(caller))
                .put("user", known ? caller.username() : "")
                .put("root", root)
                .put("byCertificate", known && caller.token().isEmpty())
                .put("certificate", Objects.requireNonNull(caller.call()).certificateName())
                .put("requestBytes", services.settings().get(Setting.MAX_REQUEST_BYTES))
                .put("pages", services.pages())
                .put("member", self())
                .put("permissions", known && !root ? permissions(roles.get()) : List.of());
    }

    /**
     * A signed token is for one auth revision. With a later one, the user can read and write no keys, but root can
     * still manage users.
     */
    private boolean isCurrent(Caller caller) {
        var auth = member.users().auth();
        long revision = auth.revision();
        return caller.token().isEmpty()
                || revision <= auth.identify(caller.token(), "").authRevision();
    }

    private Json self() {
        return new Json()
                .put("id", Long.toHexString(member.memberId()))
                .put("learner", member.status().learner())
                .put("name", services.settings().get(Setting.NAME));
    }

    private List<?> permissions(List<String> roles) {
        var list = new ArrayList<Object>();
        roles.stream()
                .flatMap(role -> member.users().auth().permissionsOf(role).orElse(List.of()).stream())
                .distinct()
                .forEach(permission -> list.add(UserList.json(permission)));
        return list;
    }
}
