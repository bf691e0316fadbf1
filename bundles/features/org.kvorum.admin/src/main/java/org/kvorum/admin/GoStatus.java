// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.client.rpc.RpcClient;

/** Translates the errors of calls into the strings of etcd's Go client. */
public final class GoStatus {
    /** The text for a call that a stop or an interrupt has ended. */
    public static final String CANCELED = "context canceled";

    /** Scripts look for this text, so the reason for a missing connection follows it. */
    private static final String DEADLINE = "context deadline exceeded";

    private GoStatus() {}

    /** Returns the error of a call whose deadline has passed. */
    public static KvorumException expired(RpcClient client) {
        String problem = client.problem();
        return problem.isEmpty()
                ? new KvorumException(ErrorCode.DEADLINE_EXCEEDED)
                : new KvorumException(ErrorCode.UNREACHABLE, problem);
    }

    /** Returns the text for the user. */
    public static String told(KvorumException error) {
        if (error.getMessage().startsWith("etcdserver: ")) {
            return error.getMessage();
        }
        if (error.code() == ErrorCode.UNREACHABLE) {
            return DEADLINE + problem(error);
        }
        return switch (error.status()) {
            case DEADLINE_EXCEEDED -> DEADLINE;
            case CANCELED -> CANCELED;
            default -> full(error);
        };
    }

    /** Returns the text with the status code, for logs. */
    public static String full(KvorumException error) {
        if (error.code() == ErrorCode.UNREACHABLE) {
            return full(
                    StatusCode.DEADLINE_EXCEEDED,
                    "latest balancer error: connection error: desc = \"transport: Error while dialing: "
                            + problem(error).replaceFirst("^: (\\S+: )?", "") + "\"");
        }
        return full(error.status(), error.getMessage());
    }

    private static String full(StatusCode code, String text) {
        return "rpc error: code = " + code.label() + " desc = " + text;
    }

    /** Returns a colon, and each endpoint with its problem. */
    private static String problem(KvorumException unreachable) {
        return unreachable.getMessage().substring(ErrorCode.UNREACHABLE.text().length());
    }

    /** Returns the flags that help, in brackets, if the text of a failure says why there is no connection. */
    public static String advice(String text) {
        if (!text.contains(DEADLINE + ": ")) {
            return "";
        }
        if (text.contains("unknown authority")) {
            return " (see --cacert)";
        }
        return text.contains("client certificate") ? " (see --cert and --key)" : " (see --endpoints)";
    }
}
