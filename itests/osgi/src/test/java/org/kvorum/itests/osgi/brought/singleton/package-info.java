// SPDX-License-Identifier: Apache-2.0
/** An application that imports nothing from Kvorum. */
@NullMarked
package org.kvorum.itests.osgi.brought.singleton;

import org.jspecify.annotations.NullMarked;
