// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import java.util.Map;

/**
 * The head of a response that is not for gRPC.
 *
 * @param headers the headers by their lower-case names
 */
record WebHead(int status, Map<String, String> headers) {}
