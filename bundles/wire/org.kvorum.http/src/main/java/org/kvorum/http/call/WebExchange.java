// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.channel.Channel;
import java.util.Map;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A request that is not for gRPC, for example for a page, and the output to its client. After the end, all output is
 * ignored. Thread-safe; never blocks.
 */
@ProviderType
public interface WebExchange {
    /**
     * Returns the headers by their lower-case names, including {@code :method}, {@code :path} and {@code :authority}.
     */
    Map<String, String> headers();

    /** Returns the connection, which other requests use too. */
    Channel connection();

    /** Sets the status and the headers of the response. Must be called before the other methods for output. */
    void respond(int status, Map<String, String> headers);

    /** Returns whether few bytes wait to be sent. */
    boolean isReady();

    /** Sends the next part of the body. */
    void part(Bytes content);

    /** Ends the response. */
    void end();

    /** Resets the stream, so that the client notices that the response is incomplete. */
    void abort();
}
