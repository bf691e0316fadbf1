// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import io.etcd.jetcd.ClientBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.kvorum.client.KvorumClient;
import org.kvorum.tls.TestCertificates;
import org.kvorum.tls.TestCertificates.Issued;

/**
 * The security of all clusters of these tests. With {@code -Dkvorum.secure=true}, all connections use TLS,
 * authentication is enabled, and each client is the user {@code root} by its certificate.
 */
public final class Security {
    /** Whether TLS and authentication are in use. */
    public static final boolean ENABLED = Boolean.getBoolean("kvorum.secure");

    private Security() {}

    /** Created by the first use, so that tests without TLS need no certificates. */
    private static final class Certificates {
        private static final TestCertificates AUTHORITY = TestCertificates.authority(directory(), "ca");
        private static final Issued ROOT = AUTHORITY.issue("root");
        private static final SslContext CLIENT = client();

        private static Path directory() {
            try {
                var directory = Files.createTempDirectory("kvorum-certificates");
                directory.toFile().deleteOnExit();
                return directory;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static SslContext client() {
            try {
                return GrpcSslContexts.forClient()
                        .trustManager(AUTHORITY.self().certificate())
                        .keyManager(ROOT.key(), ROOT.certificate())
                        .build();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    static String scheme() {
        return ENABLED ? "https" : "http";
    }

    /** Returns the flags for a member with this address. */
    static List<String> flags(String host, String advertised) {
        if (!ENABLED) {
            return List.of();
        }
        // Connections to other loopback addresses come from 127.0.0.1.
        var own = Certificates.AUTHORITY.issue(host, host, advertised, "127.0.0.1");
        var certificate = own.certificateFile().toString();
        var key = own.keyFile().toString();
        var authority = Certificates.AUTHORITY.file().toString();
        return List.of(
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--trusted-ca-file=" + authority,
                "--client-cert-auth",
                "--peer-cert-file=" + certificate,
                "--peer-key-file=" + key,
                "--peer-trusted-ca-file=" + authority,
                "--peer-client-cert-auth");
    }

    /** Replaces the certificate and the key of the member with this address. */
    public static void rotate(String host, Duration validity) {
        Certificates.AUTHORITY.issueUntil(Instant.now().plus(validity), host, host, "127.0.0.1");
    }

    /** Adds what a client of this host needs. */
    public static ClientBuilder apply(ClientBuilder builder, String host) {
        return ENABLED ? builder.sslContext(Certificates.CLIENT).authority(host) : builder;
    }

    /** Adds what Kvorum's client needs. */
    public static KvorumClient.Builder apply(KvorumClient.Builder builder) {
        return ENABLED
                ? builder.trustedCa(Certificates.AUTHORITY.file())
                        .certificate(Certificates.ROOT.certificateFile(), Certificates.ROOT.keyFile())
                : builder;
    }

    /** Adds what a channel needs. */
    public static NettyChannelBuilder apply(NettyChannelBuilder builder) {
        return ENABLED ? builder.sslContext(Certificates.CLIENT) : builder.usePlaintext();
    }
}
