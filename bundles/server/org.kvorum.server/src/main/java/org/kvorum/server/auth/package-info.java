// SPDX-License-Identifier: Apache-2.0
/** Checks the permissions of requests, and logs users in. */
@NullMarked
package org.kvorum.server.auth;

import org.jspecify.annotations.NullMarked;
