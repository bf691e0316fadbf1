// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchStream;

/** A stream whose requests have no effect. */
class SilentStream implements WatchStream {
    @Override
    public void create(WatchCreate request) {}

    @Override
    public void refuse(WatchCreate request, String reason) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void cancel(long watchId) {}

    @Override
    public void requestProgress() {}

    @Override
    public void ready() {}

    @Override
    public void close() {}
}
