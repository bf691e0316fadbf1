// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Provides the one certificate of this side. The key managers of the runtime need a key store, which encrypts the key
 * with thousands of hash operations. That takes a third of a second in a process that has just started.
 *
 * <p>Like etcd, it ignores which CAs the other side accepts. So the other side reports an unknown CA, and not a missing
 * certificate.
 */
final class SingleKeyManager extends X509ExtendedKeyManager {
    private static final String ALIAS = "key";

    private final CertificateAndKey identity;

    SingleKeyManager(CertificateAndKey identity) {
        this.identity = identity;
    }

    /**
     * Returns the alias if the algorithm is that of the key; it may be followed by that of the issuer, as in
     * {@code EC_RSA}.
     */
    private @Nullable String alias(String... types) {
        for (var type : types) {
            int end = type.indexOf('_');
            if ((end < 0 ? type : type.substring(0, end)).equals(identity.key().getAlgorithm())) {
                return ALIAS;
            }
        }
        return null;
    }

    private static String @Nullable [] all(@Nullable String alias) {
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal @Nullable [] issuers, SSLEngine engine) {
        return alias(type);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers, Socket socket) {
        return alias(type);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] types, Principal @Nullable [] issuers, SSLEngine engine) {
        return alias(types);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers, Socket socket) {
        return alias(types);
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
        return all(alias(type));
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
        return all(alias(type));
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return identity.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return identity.key();
    }
}
