// SPDX-License-Identifier: Apache-2.0
/**
 * etcd's services as handlers over encoded messages: decode, check, call the member, encode. They do not depend on a
 * transport.
 */
@NullMarked
package org.kvorum.rpc.service;

import org.jspecify.annotations.NullMarked;
