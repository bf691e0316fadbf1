// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import java.util.Optional;
import org.kvorum.api.transport.PeerQuery;

/** The name of a query as a path: {@code PREFIX/SENDER/TOPIC/TICKET}. Only Kvorum members use it. */
public final class QueryPath {
    /** The beginning of the path that requests a response. */
    public static final String ANSWER = "/kvorum/query/";

    /** The beginning of the path that fetches the query. */
    public static final String FETCH = "/kvorum/ticket/";

    private QueryPath() {}

    static String write(String prefix, PeerQuery query) {
        return prefix + Long.toHexString(query.sender()) + "/" + query.topic() + "/" + query.ticket();
    }

    /** Reads a path that begins with the prefix; empty if it is malformed. */
    public static Optional<PeerQuery> read(String prefix, String path) {
        var parts = path.substring(prefix.length()).split("/", -1);
        return parts.length == 3 && parts[1].matches("[a-z.]{1,100}") && parts[2].matches("[\\w-]{1,100}")
                ? PeerHeaders.id(parts[0]).map(sender -> new PeerQuery(sender, parts[1], parts[2]))
                : Optional.empty();
    }
}
