// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import io.netty.channel.ChannelPipeline;
import org.jspecify.annotations.Nullable;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.tls.ServerTls;

/**
 * Whether the connections of a port use TLS.
 *
 * @param tls accepts handshakes; {@code null} for a port without TLS
 * @param plainToo whether the port also accepts connections without TLS
 * @param usersFromCertificates whether the common name of a client's certificate is the name of a user
 */
record PortSecurity(@Nullable ServerTls tls, boolean plainToo, boolean usersFromCertificates) {
    /** A port without TLS. */
    static final PortSecurity PLAIN = new PortSecurity(null, true, false);

    /** Adds the handler for TLS before the named one, if it is needed. */
    void install(ChannelPipeline pipeline, String before) {
        if (tls != null) {
            pipeline.addBefore(before, null, tls.newHandler(plainToo, UnexpectedErrors::include));
        }
    }
}
