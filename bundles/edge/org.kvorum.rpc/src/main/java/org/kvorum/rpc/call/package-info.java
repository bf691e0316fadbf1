// SPDX-License-Identifier: Apache-2.0
/** This package admits the calls of a member, identifies their users, traces them, and logs the slow ones. */
@NullMarked
package org.kvorum.rpc.call;

import org.jspecify.annotations.NullMarked;
