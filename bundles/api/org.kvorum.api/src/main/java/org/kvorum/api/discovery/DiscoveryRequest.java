// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.discovery;

import java.util.List;
import java.util.function.ToLongBiFunction;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

/**
 * The member that discovers the initial members, and its settings.
 *
 * @param settings all settings of the member
 * @param loop for waiting and blocking work; the caller keeps it open until the search is over
 * @param memberIds derives the id of a member from {@link #self} and the cluster's token
 */
public record DiscoveryRequest(MemberSettings settings, EventLoop loop, ToLongBiFunction<String, String> memberIds) {
    /** Returns the member's own name. */
    public String name() {
        return settings.get(Setting.NAME);
    }

    /** Returns the peer URLs the member advertises, sorted. */
    public List<String> peerUrls() {
        return settings.get(Setting.INITIAL_ADVERTISE_PEER_URLS).stream()
                .sorted()
                .toList();
    }

    /** Returns the member's own name and peer URLs in the form of {@code --initial-cluster}. */
    public String self() {
        return String.join(
                ",", peerUrls().stream().map(url -> name() + "=" + url).toList());
    }

    /** Returns the member's id in a cluster with this token, for modes that identify members by id. */
    public long memberId(String token) {
        return memberIds.applyAsLong(self(), token);
    }
}
