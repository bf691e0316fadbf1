// SPDX-License-Identifier: Apache-2.0
/**
 * The discovery mode {@code dns}: the SRV records of a domain define the initial members. Uses dnsjava, which is loaded
 * at the first lookup.
 */
@NullMarked
package org.kvorum.discovery.dns;

import org.jspecify.annotations.NullMarked;
