// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.Command;
import org.kvorum.command.RequestText;
import org.kvorum.command.Touch;

/**
 * Everything that the {@linkplain Member#admit admission} knows about a request.
 *
 * @param method its method
 * @param touches every use of keys that it can make
 * @param text returns its facts for the audit log, in the short form of {@link RequestText}; never a value or a
 *     password
 * @param command the command, if the request is one
 */
public record Request(
        Method method,
        List<Touch> touches,
        Supplier<String> text,
        @Nullable Command command) {
    /** Creates a request that is no command. */
    public Request(Method method, List<Touch> touches, Supplier<String> text) {
        this(method, touches, text, null);
    }

    /** Returns the request of a command. */
    public static Request of(Command command) {
        boolean listsAlarms = command instanceof AlarmRequest alarm && alarm.action() == 0;
        return new Request(
                listsAlarms ? Method.ALARM.forAnyUser() : Method.of(command),
                command.touches(),
                () -> RequestText.of(command),
                command);
    }

    /** Returns a request that uses no keys. */
    public static Request withoutKeys(Method method, String text) {
        return new Request(method, List.of(), () -> text);
    }
}
