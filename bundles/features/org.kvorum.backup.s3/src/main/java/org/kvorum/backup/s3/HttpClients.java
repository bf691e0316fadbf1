// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Configures the SDK's Apache client, which cancels a request by closing its raw socket. Closing a TLS socket would
 * wait for a stalled upload. The SDK's clients for credentials find this class with the service loader.
 */
public final class HttpClients implements SdkHttpService {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, String> variables;

    /** Called by the service loader. */
    public HttpClients() {
        this(System.getenv());
    }

    HttpClients(Map<String, String> variables) {
        this.variables = variables;
    }

    @Override
    public Apache5HttpClient.Builder createHttpClientBuilder() {
        var builder =
                Apache5HttpClient.builder().connectionTimeout(CONNECT_TIMEOUT).useIdleConnectionReaper(false);
        if (ProxyConfiguration.builder().build().host() == null) {
            // the JVM's settings, such as https.proxyHost
            builder.httpRoutePlanner(new SystemDefaultRoutePlanner(null));
        }
        caBundle().ifPresent(file -> builder.tlsTrustManagersProvider(() -> trusting(file)));
        return builder;
    }

    /** The AWS CLI and the other SDKs read this setting, but the SDK for Java does not. */
    private Optional<String> caBundle() {
        return Optional.ofNullable(variables.get("AWS_CA_BUNDLE"))
                .filter(file -> !file.isEmpty())
                .or(() -> ProfileFile.defaultProfileFile()
                        .profile(variables.getOrDefault("AWS_PROFILE", "default"))
                        .flatMap(profile -> profile.property("ca_bundle")));
    }

    private static TrustManager[] trusting(String file) {
        try (var in = Files.newInputStream(Path.of(file))) {
            var trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), certificate);
            }
            if (trusted.size() == 0) {
                throw new CertificateException("the file is empty");
            }
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw SdkClientException.create(
                    "AWS_CA_BUNDLE or ca_bundle must name a PEM file with certificates, but " + file + " is none: " + e,
                    e);
        }
    }
}
