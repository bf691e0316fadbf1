// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import java.time.Duration;

/**
 * The settings of a hub.
 *
 * @param progressNotifyInterval how often watchers without events receive progress messages, if requested
 * @param messageBytesMax the size above which a message is split, if the watcher allows it
 * @param access decides which callers may watch
 */
public record WatchOptions(Duration progressNotifyInterval, int messageBytesMax, WatchAccess access) {}
