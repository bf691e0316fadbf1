// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.text.Json;

/**
 * A kind of request that the pages make.
 *
 * @param path below {@code /console/}: {@code data/NAME} reads, {@code action/NAME} changes
 * @param access who may make it while authentication is on
 * @param place the member that carries it out
 * @param admitsItself whether the handler passes {@link KvorumMember#admit}, with the keys that it uses; otherwise the
 *     request is admitted before the handler is called
 */
public record ConsoleRoute(String path, MethodAccess access, Place place, boolean admitsItself, Handler handler) {
    private static final String ACTION = "action/";

    /** The member that carries out a request. */
    enum Place {
        /** The one that has received it. */
        HERE,
        /**
         * The one in the parameter {@code member}, if there is one. Its data must be an object, and gets the field
         * {@code answers}.
         */
        NAMED,
        /** The leader. */
        LEADER
    }

    /** Responds to a request. Called on event loops; must not block. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Returns the response. It may throw, or fail with, a {@link ConsoleException} or a {@link RequestException}.
         */
        CompletionStage<Json> respond(Query query);
    }

    /** Returns a route that this member serves. */
    public static ConsoleRoute of(String path, MethodAccess access, Handler handler) {
        return new ConsoleRoute(path, access, Place.HERE, false, handler);
    }

    /** Returns a route that any member serves. */
    public static ConsoleRoute ofMember(String path, MethodAccess access, Handler handler) {
        return new ConsoleRoute(path, access, Place.NAMED, false, handler);
    }

    /** Returns a route that the leader serves. */
    public static ConsoleRoute ofLeader(String path, MethodAccess access, Handler handler) {
        return new ConsoleRoute(path, access, Place.LEADER, false, handler);
    }

    /** Returns a route whose handler passes the admission with the keys that it uses. */
    public static ConsoleRoute ofKeys(String path, MethodAccess access, Handler handler) {
        return new ConsoleRoute(path, access, Place.HERE, true, handler);
    }

    /** Returns a handler that responds immediately. */
    public static Handler atOnce(Function<Query, Json> response) {
        return query -> CompletableFuture.completedFuture(response.apply(query));
    }

    boolean writes() {
        return path.startsWith(ACTION);
    }

    /** Returns the method for limits and the audit log, such as {@code kvorum.Console/Keys}. */
    ApiMethod method() {
        var name = path.substring(path.indexOf('/') + 1);
        return new ApiMethod(
                "kvorum.Console/" + Character.toUpperCase(name.charAt(0)) + name.substring(1), writes(), access);
    }
}
