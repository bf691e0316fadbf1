// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.File;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.tls.CertificateCheck;
import org.kvorum.tls.ClientTls;
import org.kvorum.tls.ClientTlsOptions;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;

/**
 * The TLS settings of the flags.
 *
 * @param cert the file with the client's certificate; may be empty
 * @param key the file with its private key; may be empty
 * @param cacert the file with trusted CA certificates; if empty, those of the system count
 * @param serverName the name that the server's certificate must have; if empty, that of the host
 * @param skipVerify whether to accept any certificate
 * @param wanted whether to use TLS for endpoints without a scheme
 */
public record TlsSettings(
        String cert, String key, String cacert, String serverName, boolean skipVerify, boolean wanted) {
    static TlsSettings of(Values flags) {
        for (String name : new String[] {"cert", "key", "cacert"}) {
            if (flags.isGiven(name) && flags.text(name).isEmpty()) {
                throw CommandFailure.badArguments("--" + name + " is empty");
            }
        }
        String cert = flags.text("cert");
        String key = flags.text("key");
        String cacert = flags.text("cacert");
        String serverName = flags.is("insecure-discovery") ? "" : flags.text("discovery-srv");
        boolean skip = flags.is("insecure-skip-tls-verify");
        boolean named = !(cert + key + cacert + serverName).isEmpty();
        if (cert.isEmpty() != key.isEmpty()) {
            throw CommandFailure.badArguments("--cert and --key need each other");
        }
        return new TlsSettings(cert, key, cacert, serverName, skip, named || skip || !flags.is("insecure-transport"));
    }

    /** Returns whether to use TLS for the endpoint. */
    boolean appliesTo(Endpoint endpoint) {
        return endpoint.needsTls() || (wanted && !endpoint.refusesTls());
    }

    /** Applies the settings to an HTTPS connection of the JDK. */
    void applyTo(HttpsURLConnection connection) {
        if (!(context() instanceof JdkSslContext jdk)) {
            throw new AssertionError("the JDK was asked for");
        }
        connection.setSSLSocketFactory(jdk.context().getSocketFactory());
        if (skipVerify) {
            connection.setHostnameVerifier((host, session) -> true);
        }
    }

    SslContext context() {
        try {
            var files = new TlsFiles(readable(cert), readable(key), readable(cacert), "");
            return ClientTls.contextOf(
                    new ClientTlsOptions(
                            files, "", skipVerify, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of("h2")),
                    InstantSource.system());
        } catch (IOException | IllegalArgumentException wrong) {
            throw CommandFailure.badArguments("invalid certificate or key: " + wrong.getMessage());
        }
    }

    private static String readable(String name) {
        var file = new File(name);
        if (!name.isEmpty() && !file.canRead()) {
            throw CommandFailure.badArguments(
                    "cannot read " + name + ": " + (file.exists() ? "permission denied" : "no such file or directory"));
        }
        return name;
    }
}
