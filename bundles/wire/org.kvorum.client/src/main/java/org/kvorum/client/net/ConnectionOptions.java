// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.kvorum.tls.CertificateCheck;
import org.kvorum.tls.ClientTlsOptions;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;

/**
 * How a client connects to its endpoints.
 *
 * @param tls the certificates, for all endpoints that use TLS
 * @param tlsByDefault whether endpoints without a scheme use TLS
 * @param connectTimeout the time for one address to accept a connection, with all handshakes; zero for no limit
 * @param pingInterval the idle time after which a connection with calls sends a keepalive ping; zero for no pings. Less
 *     than ten seconds counts as ten, because servers close connections that ping more often
 * @param pingTimeout how long the response to a ping may take; zero for twenty seconds
 * @param pingsWhenIdle whether connections without calls are pinged too; etcd does not permit that by default
 * @param responseBytesMax the largest message that is accepted
 * @param receiveBytes one permit for each byte of the large messages that are being received, on all connections. A
 *     call fails if there are too few. {@code null} for no limit
 */
public record ConnectionOptions(
        ClientTlsOptions tls,
        boolean tlsByDefault,
        Duration connectTimeout,
        Duration pingInterval,
        Duration pingTimeout,
        boolean pingsWhenIdle,
        int responseBytesMax,
        @Nullable Semaphore receiveBytes) {
    /** Creates options that limit only the size of each message. */
    public ConnectionOptions(
            ClientTlsOptions tls,
            boolean tlsByDefault,
            Duration connectTimeout,
            Duration pingInterval,
            Duration pingTimeout,
            boolean pingsWhenIdle,
            int responseBytesMax) {
        this(tls, tlsByDefault, connectTimeout, pingInterval, pingTimeout, pingsWhenIdle, responseBytesMax, null);
    }

    /** Returns the options for TLS with these files. Names may be empty; see {@link ClientTlsOptions}. */
    public static ClientTlsOptions tls(TlsFiles files, String serverName, boolean acceptsAll) {
        return new ClientTlsOptions(
                files, serverName, acceptsAll, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of());
    }
}
