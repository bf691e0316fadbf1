// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.etcd;

import java.util.List;
import org.kvorum.spi.discovery.DiscoveryException;

/**
 * The keys of a registry. Its creator writes the size, and each member registers itself:
 *
 * <pre>
 * /_etcd/registry/TOKEN/_config/size     3
 * /_etcd/registry/TOKEN/members/ID       name=url,name=url
 * </pre>
 */
record RegistryKeys(String token) {
    private static final String ROOT = "/_etcd/registry/";

    RegistryKeys {
        // etcd would normalize such a path and use a different registry.
        if (List.of(token.split("/", -1)).stream()
                .anyMatch(part -> List.of("", ".", "..").contains(part))) {
            throw new DiscoveryException("discovery: token is bad: --discovery-token is not the name of a registry,"
                    + " because it has an empty part, \".\" or \"..\" between its slashes");
        }
    }

    /** Returns a key for a message: without the token, with which anyone could register. */
    String withoutToken(String key) {
        return ROOT + "TOKEN" + key.substring(ROOT.length() + token.length());
    }

    String size() {
        return ROOT + token + "/_config/size";
    }

    /** Returns the prefix of the keys of all members. */
    String members() {
        return ROOT + token + "/members/";
    }

    String member(long id) {
        return members() + Long.toHexString(id);
    }
}
