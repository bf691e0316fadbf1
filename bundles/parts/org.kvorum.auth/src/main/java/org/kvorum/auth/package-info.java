// SPDX-License-Identifier: Apache-2.0
/**
 * Authentication and role-based access control (RBAC): users and roles in memory and in the backend, permissions as
 * merged key ranges, simple tokens, and bcrypt password hashes.
 */
@NullMarked
package org.kvorum.auth;

import org.jspecify.annotations.NullMarked;
