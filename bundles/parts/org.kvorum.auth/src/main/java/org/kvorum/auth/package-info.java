// SPDX-License-Identifier: Apache-2.0
/**
 * Users and roles in memory, with their records in the backend; permissions as merged intervals; simple tokens; bcrypt.
 */
@NullMarked
package org.kvorum.auth;

import org.jspecify.annotations.NullMarked;
