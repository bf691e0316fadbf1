// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.Command;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RequestText;

/**
 * Everything that the {@linkplain KvorumMember#admit admission} knows about a request.
 *
 * @param method its method
 * @param touches every key access that it can make
 * @param text returns its description for the audit log, in the short form of {@link RequestText}; never a value or a
 *     password
 * @param command the command, if the request is one
 */
public record AdmissionRequest(
        ApiMethod method,
        List<KeyAccess> touches,
        Supplier<String> text,
        @Nullable Command command) {
    /** Creates a request that is not a command. */
    public AdmissionRequest(ApiMethod method, List<KeyAccess> touches, Supplier<String> text) {
        this(method, touches, text, null);
    }

    /** Returns the request of a command. */
    public static AdmissionRequest of(Command command) {
        boolean listsAlarms = command instanceof AlarmRequest alarm && alarm.action() == 0;
        return new AdmissionRequest(
                listsAlarms ? ApiMethod.ALARM.forAnyUser() : ApiMethod.of(command),
                command.touches(),
                () -> RequestText.of(command),
                command);
    }

    /** Returns a request that uses no keys. */
    public static AdmissionRequest withoutKeys(ApiMethod method, String text) {
        return new AdmissionRequest(method, List.of(), () -> text);
    }
}
