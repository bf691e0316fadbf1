// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import org.kvorum.api.rpc.SlowRequests.SlowRequest;

/** The last slow requests of this member. */
public final class SlowRequestList {
    private SlowRequestList() {}

    public static JsonElement of(List<SlowRequest> requests) {
        var list = new JsonArray();
        requests.forEach(slow -> {
            var shown = new JsonObject();
            shown.addProperty("start", slow.start().toEpochMilli());
            shown.addProperty("millis", slow.duration().toMillis());
            shown.addProperty("client", slow.client());
            shown.addProperty("method", slow.method());
            shown.addProperty("content", slow.content());
            shown.addProperty("requestBytes", slow.requestBytes());
            shown.addProperty("responseBytes", slow.responseBytes());
            list.add(shown);
        });
        var all = new JsonObject();
        all.add("requests", list);
        return all;
    }
}
