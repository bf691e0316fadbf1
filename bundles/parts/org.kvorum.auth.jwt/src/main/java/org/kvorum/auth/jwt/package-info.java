// SPDX-License-Identifier: Apache-2.0
/**
 * JSON Web Tokens (JWT): an authenticated user has a signed token, which every member can verify without keeping
 * session state.
 */
@NullMarked
package org.kvorum.auth.jwt;

import org.jspecify.annotations.NullMarked;
