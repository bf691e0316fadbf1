// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.TreeSet;
import org.kvorum.text.Url;

/**
 * Lists of URLs in etcd's flags, separated by commas. A URL has a scheme, and either a host and a port, or the path of
 * a socket.
 */
final class UrlList {
    private UrlList() {}

    /** Checks a list and returns it sorted and without repetitions. */
    static String normalize(String text) throws SettingException {
        var urls = new TreeSet<String>();
        for (var part : text.split(",", -1)) {
            urls.add(checked(part));
        }
        return String.join(",", urls);
    }

    private static String checked(String given) throws SettingException {
        try {
            return Url.ofMember(given).text();
        } catch (IllegalArgumentException e) {
            throw new SettingException(String.valueOf(e.getMessage()));
        }
    }
}
