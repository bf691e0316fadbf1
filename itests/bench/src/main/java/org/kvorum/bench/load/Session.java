// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Payload;

/**
 * The requests of one client, which waits for each response before the next request. Used on one event loop; the calls
 * have the order {@code method}, {@code writeTo}, {@code respond}.
 */
public interface Session extends Payload {

    /** Chooses the next request, and returns its method. */
    Method method();

    /** Checks the response; returns {@code false} if it is not the expected one. */
    boolean respond(ByteBuf in, int offset, int length);
}
