// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

/**
 * The reason why a running member cannot be relied on. Such a member fails its health checks, and transfers leadership
 * if another member can take it.
 *
 * @param corrupt whether its stored data is corrupt, which lasts until the member is replaced. Otherwise a thread or a
 *     disk is stalled, which may end
 * @param reason a sentence for operators
 */
public record MemberFault(boolean corrupt, String reason) {}
