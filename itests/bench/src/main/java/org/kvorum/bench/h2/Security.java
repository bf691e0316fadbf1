// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.h2;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * How all connections of this program are protected. It is set while none is open. Certificates of servers are not
 * verified. Uses BoringSSL if it is there, so that the load generator needs little of the processor.
 */
public final class Security {

    private static volatile @Nullable SslContext tls;

    private Security() {}

    /**
     * Uses TLS with a client certificate from now on; so do members among themselves.
     *
     * @param pem a file with the certificate and its key
     */
    public static void useMutualTls(Path pem) throws SSLException {
        tls = SslContextBuilder.forClient()
                .keyManager(pem.toFile(), pem.toFile())
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        Protocol.ALPN,
                        SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT,
                        "h2"))
                .build();
    }

    public static void usePlaintext() {
        tls = null;
    }

    public static @Nullable SslContext tls() {
        return tls;
    }

    public static String scheme() {
        return tls == null ? "http" : "https";
    }
}
