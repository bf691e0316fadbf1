// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Origin;
import org.kvorum.http.call.CallHandler;
import org.kvorum.http.web.HttpRouter;
import org.kvorum.text.MemberUrl;

/**
 * What a server serves at some URLs. If two of them differ only in TLS, one port serves both.
 *
 * @param urls where to listen; may be empty
 * @param calls handles gRPC calls; {@code null} to treat them as other requests
 * @param router handles all other requests
 * @param origin who is expected to connect; decides who is rejected first when file descriptors are short
 */
public record Binding(List<MemberUrl> urls, @Nullable CallHandler calls, HttpRouter router, Origin origin) {}
