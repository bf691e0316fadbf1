// SPDX-License-Identifier: Apache-2.0
/** The examples of docs/extend/extension-points.md. */
@NullMarked
package org.kvorum.itests.osgi.brought.guide;

import org.jspecify.annotations.NullMarked;
