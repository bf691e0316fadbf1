// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.wal.WalOptions;

/** The real log with very small segments, so that a short run creates and purges many. */
final class SmallSegments {
    private SmallSegments() {}

    static WalFactory of(WalFactory wals, int segmentBytes) {
        return Interception.wrap(WalFactory.class, wals, (method, arguments, call) -> {
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof WalOptions options) {
                    arguments[i] = new WalOptions(
                            options.walDirectory(),
                            options.snapDirectory(),
                            segmentBytes,
                            options.walsMax(),
                            options.snapshotsMax(),
                            options.fsync());
                }
            }
            var result = call.with(arguments);
            return result instanceof WalFactory other ? of(other, segmentBytes) : result;
        });
    }
}
