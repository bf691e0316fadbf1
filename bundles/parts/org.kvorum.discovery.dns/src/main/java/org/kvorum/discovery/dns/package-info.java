// SPDX-License-Identifier: Apache-2.0
/**
 * The discovery mode {@code dns}: the SRV records of a domain define the initial members. Uses the DNS client of the
 * JDK.
 */
@NullMarked
package org.kvorum.discovery.dns;

import org.jspecify.annotations.NullMarked;
