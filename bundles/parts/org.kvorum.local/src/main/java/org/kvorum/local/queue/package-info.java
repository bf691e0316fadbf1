// SPDX-License-Identifier: Apache-2.0
/**
 * etcd's recipe for locks and elections, over a member of the same process. The client services and the gRPC services
 * of locks and elections are made of it. Any thread; nothing blocks.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.local.queue;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
