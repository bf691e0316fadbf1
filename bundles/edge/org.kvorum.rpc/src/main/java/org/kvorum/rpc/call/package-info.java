// SPDX-License-Identifier: Apache-2.0
/**
 * What a member does before and after the handlers of its calls: admission, users, traces and the log of slow calls.
 */
@NullMarked
package org.kvorum.rpc.call;

import org.jspecify.annotations.NullMarked;
