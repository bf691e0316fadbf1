// SPDX-License-Identifier: Apache-2.0
/** The OSGi Log Service for frameworks that have none. Used only through its services. */
@NullMarked
package org.kvorum.logservice;

import org.jspecify.annotations.NullMarked;
