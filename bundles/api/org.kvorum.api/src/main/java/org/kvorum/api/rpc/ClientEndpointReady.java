// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Marks that clients are served. The edge registers this service when the member has joined its cluster and all client
 * listeners accept connections, and unregisters it when they are closed. Wait for it before you report the server as
 * started.
 */
@ProviderType
public interface ClientEndpointReady {}
