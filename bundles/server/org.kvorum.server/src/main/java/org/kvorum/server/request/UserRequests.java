// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.MemberUsers;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.RequestText;
import org.kvorum.server.auth.Logins;

/** The requests with passwords. */
public record UserRequests(Dispatcher dispatcher, AuthStore auth, Logins logins, WatchHub watches)
        implements MemberUsers {
    @Override
    public CompletableFuture<String> authenticate(String username, String password, Caller caller) {
        return dispatcher.change(
                ApiMethod.AUTHENTICATE,
                RequestText.text("name", username),
                caller,
                () -> logins.authenticate(username, password, caller));
    }

    @Override
    public boolean logOut(String token) {
        boolean ended = auth.logOut(token);
        watches.accessChanged();
        return ended;
    }

    @Override
    public CompletableFuture<ApplyResult> proposeWithPassword(
            String password, Function<String, AuthCommand> command, Caller caller) {
        return dispatcher
                .admission()
                .run(
                        AdmissionRequest.of(command.apply("")),
                        caller,
                        true,
                        permitted -> dispatcher
                                .lifecycle()
                                .track(logins.hash(password, caller))
                                .thenCompose(hash -> dispatcher.writes().propose(command.apply(hash), permitted)));
    }
}
