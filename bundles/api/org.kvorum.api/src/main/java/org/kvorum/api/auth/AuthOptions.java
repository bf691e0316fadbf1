// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import java.time.Duration;
import org.kvorum.spi.auth.TokenProvider;

/**
 * The authentication settings.
 *
 * @param tokens the name of a {@link TokenProvider}, followed by its options:
 *     {@code jwt,sign-method=RS256,priv-key=FILE}
 * @param tokenTtl how long an unused simple token is valid
 * @param bcryptCost the binary logarithm of the number of hash rounds for new passwords
 */
public record AuthOptions(String tokens, Duration tokenTtl, int bcryptCost) {}
