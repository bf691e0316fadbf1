// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.Map;
import java.util.function.Function;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;

/**
 * A request of a page, as its handler sees it. A parameter that is malformed is a {@link ConsoleException}.
 *
 * @param method stands for the request in the admission
 * @param parameters the first value of each parameter
 */
public record Query(ApiMethod method, Map<String, String> parameters, Caller caller) {
    /** Returns a parameter; empty if it is absent. */
    public String text(String name) {
        return parameters.getOrDefault(name, "");
    }

    /** Returns a parameter in base64; empty if it is absent. */
    public Bytes bytes(String name) {
        return parsed(name, Base64Text::decode);
    }

    /** Returns a decimal parameter; 0 if it is absent. */
    public long number(String name) {
        return text(name).isEmpty() ? 0 : parsed(name, Long::parseLong);
    }

    /** Returns the hexadecimal id of a member or a lease; 0 if it is absent. */
    public long id(String name) {
        return text(name).isEmpty() ? 0 : parsed(name, text -> Long.parseUnsignedLong(text, 16));
    }

    /** Returns a parameter as a parser reads it, which throws {@link IllegalArgumentException} if it cannot. */
    public <T> T parsed(String name, Function<String, T> parser) {
        try {
            return parser.apply(text(name));
        } catch (IllegalArgumentException e) {
            throw new ConsoleException(ConsoleException.BAD_REQUEST, "The parameter \"" + name + "\" is malformed.", e);
        }
    }
}
