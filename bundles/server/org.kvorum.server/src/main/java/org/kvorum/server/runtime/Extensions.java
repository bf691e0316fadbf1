// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.raft.Entry;

/** The extensions of one run of a member. Thread-safe. */
public final class Extensions {
    private final List<Opened> all;
    private final MemberExtension[] followers;

    /** An extension with its factory. */
    public record Opened(MemberExtensionFactory factory, MemberExtension extension) {}

    public Extensions(List<Opened> all) {
        this.all = List.copyOf(all);
        this.followers = all.stream()
                .filter(each -> each.factory.followsLog())
                .map(Opened::extension)
                .toArray(MemberExtension[]::new);
    }

    public List<Opened> all() {
        return all;
    }

    /** Returns the extension that recovers the member. */
    public Optional<MemberExtension> recovery() {
        return all.stream()
                .filter(each -> each.factory.recovers())
                .map(Opened::extension)
                .findFirst();
    }

    /** Returns whether an extension needs the applied entries, with their times. */
    public boolean followLog() {
        return followers.length != 0;
    }

    /** See {@link MemberExtension#applied}. */
    public void applied(Entry entry, long revision) {
        for (var follower : followers) {
            follower.applied(entry, revision);
        }
    }

    /** Returns whether the data of the member may be copied. */
    public boolean isTrusted() {
        return all.stream().allMatch(each -> each.extension.isTrusted());
    }

    /** Returns the first result that an extension has. */
    public <T> Optional<T> first(Function<MemberExtension, Optional<T>> query) {
        return all.stream()
                .flatMap(each -> query.apply(each.extension).stream())
                .findFirst();
    }
}
