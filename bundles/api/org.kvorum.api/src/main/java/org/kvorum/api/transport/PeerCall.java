// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.util.List;

/**
 * An attempt of another member to connect to this one.
 *
 * @param from the id of the caller
 * @param to the id that the caller expects at this address; 0 if it opens no stream
 * @param urls the peer URLs of the caller
 */
public record PeerCall(long clusterId, long from, long to, List<String> urls) {
    public PeerCall {
        urls = List.copyOf(urls);
    }
}
