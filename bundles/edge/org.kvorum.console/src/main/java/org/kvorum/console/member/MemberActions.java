// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.member.MemberMaintenance;
import org.kvorum.console.request.Query;
import org.kvorum.text.Json;

/** The actions on this member. Each responds when it has ended. */
public record MemberActions(MemberMaintenance maintenance) {
    public CompletionStage<Json> lead(Query query) {
        return done(maintenance.moveLeader(query.id("target"), query.caller()));
    }

    public CompletionStage<Json> defragment(Query query) {
        return done(maintenance.defragment(query.caller()));
    }

    public CompletionStage<Json> switchEngine(Query query) {
        return done(maintenance.switchEngine(query.text("name"), query.caller()));
    }

    private static CompletionStage<Json> done(CompletableFuture<Void> action) {
        return action.thenApply(ended -> new Json());
    }
}
