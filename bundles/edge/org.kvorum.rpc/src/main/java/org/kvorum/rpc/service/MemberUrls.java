// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.List;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.text.Url;

/** Checks the URLs of a member by the rules of etcd. */
final class MemberUrls {
    private MemberUrls() {}

    /**
     * Returns the URLs in the order in which they are stored.
     *
     * @throws RequestException if there are none, or if one is invalid
     */
    static List<String> normalized(List<String> urls) {
        if (urls.isEmpty()) {
            throw new RequestException(ErrorCode.MEMBER_BAD_URLS);
        }
        return urls.stream().map(MemberUrls::normalized).sorted().toList();
    }

    private static String normalized(String text) {
        try {
            return Url.ofMember(text).text();
        } catch (IllegalArgumentException e) {
            throw new RequestException(ErrorCode.MEMBER_BAD_URLS);
        }
    }
}
