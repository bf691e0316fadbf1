// SPDX-License-Identifier: Apache-2.0
/** One contract for the client in the process, over the network with Kvorum, and with real etcd. */
@NullMarked
package org.kvorum.itests.client;

import org.jspecify.annotations.NullMarked;
