// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import java.util.List;
import org.kvorum.text.MemberUrl;

/** The URLs of a peer. One of them is in use until it fails. */
public final class PeerUrls {
    private List<MemberUrl> urls;
    private int picked;

    /** Creates the object with at least one URL. */
    public PeerUrls(List<MemberUrl> urls) {
        this.urls = List.copyOf(urls);
    }

    /** Replaces the URLs. */
    public void update(List<MemberUrl> changed) {
        urls = List.copyOf(changed);
        picked = 0;
    }

    /** Returns the URL to use. */
    public MemberUrl pick() {
        return urls.get(picked);
    }

    /** Switches to the next URL if the failed one is still in use. */
    public void failed(MemberUrl url) {
        if (urls.get(picked).equals(url)) {
            picked = (picked + 1) % urls.size();
        }
    }
}
