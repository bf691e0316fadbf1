// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import org.kvorum.concurrent.EventLoop;

/**
 * The loops that work on the state.
 *
 * @param apply applies entries; must not block
 * @param blocking writes and reads files, and may block
 */
public record StateLoops(EventLoop apply, EventLoop blocking) {}
