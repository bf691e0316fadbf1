// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.nio.file.Path;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;

/** Members in this process. */
final class Members {
    private Members() {}

    static KvorumConfig in(Path directory) {
        return KvorumConfig.in(directory).flag("unsafe-no-fsync", "true");
    }

    /** Returns the revision of the put. */
    static long put(KvorumServer server, String key, String value) {
        return server.client().keyValue().put(key, value).join().revision();
    }

    /** Returns the value; empty if the key does not exist. */
    static String get(KvorumServer server, String key) {
        return server.client()
                .keyValue()
                .get(key)
                .join()
                .map(entry -> entry.text())
                .orElse("");
    }
}
