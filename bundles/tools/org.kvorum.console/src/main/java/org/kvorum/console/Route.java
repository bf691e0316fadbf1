// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import com.google.gson.JsonElement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.kvorum.api.auth.Access;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.Method;
import org.kvorum.api.member.RequestException;

/**
 * A kind of request that the pages make.
 *
 * @param path below {@code /console/}: {@code data/NAME} reads, {@code action/NAME} changes
 * @param access who may make it while authentication is on
 * @param forwards whether the parameter {@code member} names the member that carries it out; the answer must be an
 *     object then
 * @param admitsItself whether the handler passes {@link Member#admit}, with the keys that it uses; otherwise the request
 *     is admitted before the handler is called
 */
record Route(String path, Access access, boolean forwards, boolean admitsItself, Handler handler) {
    private static final String ACTION = "action/";

    /** Answers a request. Called on event loops; must not block. */
    @FunctionalInterface
    interface Handler {
        /** Returns the answer. It may throw, or fail with, a {@link Refusal} or a {@link RequestException}. */
        CompletionStage<? extends JsonElement> answer(Query query);
    }

    /** Returns a route that this member answers. */
    static Route of(String path, Access access, Handler handler) {
        return new Route(path, access, false, false, handler);
    }

    /** Returns a route that any member answers. */
    static Route ofMember(String path, Access access, Handler handler) {
        return new Route(path, access, true, false, handler);
    }

    /** Returns a route whose handler passes the admission with the keys that it uses. */
    static Route ofKeys(String path, Access access, Handler handler) {
        return new Route(path, access, false, true, handler);
    }

    /** Returns a handler that answers at once. */
    static Handler atOnce(Function<Query, JsonElement> answer) {
        return query -> CompletableFuture.completedFuture(answer.apply(query));
    }

    boolean writes() {
        return path.startsWith(ACTION);
    }

    /** Returns the method for limits and the audit log, such as {@code kvorum.Console/Keys}. */
    Method method() {
        var name = path.substring(path.indexOf('/') + 1);
        return new Method(
                "kvorum.Console/" + Character.toUpperCase(name.charAt(0)) + name.substring(1), writes(), access);
    }
}
