// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.call.ServerErrors;

/**
 * The options of a server.
 *
 * @param limits the limits of connections over HTTP/2
 * @param security TLS; used only if a URL needs it
 * @param sharesPorts whether other processes may listen on the same ports
 * @param errors the errors of the server itself
 */
public record ServerOptions(GrpcLimits limits, ServerSecurity security, boolean sharesPorts, ServerErrors errors) {}
