// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import java.util.List;
import org.kvorum.api.rpc.SlowRequests.SlowRequest;
import org.kvorum.text.Json;

/** The last slow requests of this member. */
public final class SlowRequestList {
    private SlowRequestList() {}

    public static Json of(List<SlowRequest> requests) {
        var list = requests.stream()
                .map(slow -> new Json()
                        .put("start", slow.start().toEpochMilli())
                        .put("millis", slow.duration().toMillis())
                        .put("client", slow.client())
                        .put("method", slow.method())
                        .put("content", slow.content())
                        .put("requestBytes", slow.requestBytes())
                        .put("responseBytes", slow.responseBytes()))
                .toList();
        return new Json().put("requests", list);
    }
}
