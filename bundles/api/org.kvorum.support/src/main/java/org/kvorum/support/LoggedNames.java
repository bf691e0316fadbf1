// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.util.Collection;
import java.util.function.BiConsumer;
import org.kvorum.api.member.MemberInfo;
import org.slf4j.LoggerFactory;

/**
 * Gives the names of members to Kvorum's own SLF4J provider, which adds them to every line that has their IDs. Has no
 * effect with other providers. Thread-safe.
 */
public final class LoggedNames {
    private LoggedNames() {}

    /** Registers the members that have a name. */
    public static void register(Collection<MemberInfo> members) {
        for (var member : members) {
            register(member.id(), member.name());
        }
    }

    /** Registers one name, unless it is empty. */
    @SuppressWarnings("unchecked") // that provider takes strings
    public static void register(long id, String name) {
        if (!name.isEmpty() && LoggerFactory.getILoggerFactory() instanceof BiConsumer<?, ?> provider) {
            ((BiConsumer<String, String>) provider).accept(Long.toHexString(id), name);
        }
    }
}
