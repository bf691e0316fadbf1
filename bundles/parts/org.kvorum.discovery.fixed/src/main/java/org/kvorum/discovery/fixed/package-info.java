// SPDX-License-Identifier: Apache-2.0
/**
 * The discovery mode {@code static}: {@code --initial-cluster} lists the initial members. The package cannot be named
 * {@code static}, which is a keyword.
 */
@NullMarked
package org.kvorum.discovery.fixed;

import org.jspecify.annotations.NullMarked;
