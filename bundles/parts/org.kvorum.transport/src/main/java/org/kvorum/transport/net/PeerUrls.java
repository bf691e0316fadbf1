// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.kvorum.text.MemberUrl;

/** The URLs of a peer. They take turns: the first is in use until it fails, and then goes last. Loop only. */
public final class PeerUrls {
    private Queue<MemberUrl> turns;

    public PeerUrls(List<MemberUrl> urls) {
        turns = new ArrayDeque<>(urls);
    }

    public void replace(List<MemberUrl> urls) {
        turns = new ArrayDeque<>(urls);
    }

    public MemberUrl inUse() {
        return turns.element();
    }

    /** Ends the turn of the URL, if it is in use. Several connections may report the same failure. */
    public void failed(MemberUrl url) {
        if (url.equals(inUse())) {
            turns.add(turns.remove());
        }
    }
}
