// SPDX-License-Identifier: Apache-2.0
/**
 * TLS for both sides of a connection, over Netty. {@link ServerTls} and {@link ClientTls} make the handlers of
 * connections, and read certificates, keys and revocation lists again after the files have changed. Called by the
 * client port, the transport between members, and clients; thread-safe unless a type says otherwise.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.tls;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
