// SPDX-License-Identifier: Apache-2.0
/** A plugin that uses the OSGi Log Service. */
@NullMarked
package org.kvorum.itests.osgi.brought.logging;

import org.jspecify.annotations.NullMarked;
