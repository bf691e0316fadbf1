// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.web;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/** An HTTP request with its complete body. Immutable. */
@ProviderType
public interface WebRequest {
    /** Returns the method, as in {@code GET}. */
    String method();

    /** Returns the decoded path. */
    String path();

    /** Returns the decoded parameters after the path. */
    Map<String, List<String>> query();

    /** Returns the first value of a header. The case of the name does not matter. */
    Optional<String> header(String name);

    /** Returns the body; may be empty. */
    Bytes body();

    /** Returns the host and port of the client. */
    String remoteAddress();

    /**
     * Returns the common name of the client's verified certificate, which may be an empty string; absent if the client
     * has sent no certificate. It names a user only with {@code --client-cert-auth}.
     */
    Optional<String> certificateName();

    /** Returns whether the client runs on this machine. */
    boolean isLocal();
}
