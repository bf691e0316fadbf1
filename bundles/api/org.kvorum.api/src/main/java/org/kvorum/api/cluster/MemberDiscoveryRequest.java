// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.cluster;

import java.time.Duration;
import java.util.List;
import java.util.function.ToLongBiFunction;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.DiscoveryRequest;

/**
 * The request of a member for its initial members.
 *
 * @param loop for waiting and blocking work; the caller keeps it open until the search is over
 * @param memberIds derives the id of a member from {@link #self} and the cluster's token
 */
public record MemberDiscoveryRequest(
        MemberSettings settings, EventLoop loop, ToLongBiFunction<String, String> memberIds)
        implements DiscoveryRequest {

    @Override
    public String name() {
        return settings.get(Setting.NAME);
    }

    @Override
    public List<String> peerUrls() {
        return settings.get(Setting.INITIAL_ADVERTISE_PEER_URLS).stream()
                .sorted()
                .toList();
    }

    @Override
    public String self() {
        return String.join(
                ",", peerUrls().stream().map(url -> name() + "=" + url).toList());
    }

    @Override
    public long memberId(String token) {
        return memberIds.applyAsLong(self(), token);
    }

    @Override
    public String flag(String name) {
        return settings.text(
                Setting.named(name).orElseThrow(() -> new IllegalArgumentException("unknown flag --" + name)));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        if (delay.isZero()) {
            loop.execute(task);
        } else {
            loop.schedule(delay, task);
        }
    }
}
