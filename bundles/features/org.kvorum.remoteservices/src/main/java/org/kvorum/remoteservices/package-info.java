// SPDX-License-Identifier: Apache-2.0
/** The discovery role of the Remote Service Admin specification (OSGi Compendium, chapter 122). */
@NullMarked
package org.kvorum.remoteservices;

import org.jspecify.annotations.NullMarked;
