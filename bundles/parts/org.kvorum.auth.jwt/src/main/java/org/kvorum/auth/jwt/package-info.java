// SPDX-License-Identifier: Apache-2.0
/**
 * JSON Web Tokens: users who have logged in carry a signed token, which every member can verify without a memory of
 * logins.
 */
@NullMarked
package org.kvorum.auth.jwt;

import org.jspecify.annotations.NullMarked;
