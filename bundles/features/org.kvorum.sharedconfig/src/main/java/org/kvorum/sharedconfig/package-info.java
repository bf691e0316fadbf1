// SPDX-License-Identifier: Apache-2.0
/** Shared configuration: keys below a prefix become configurations of Configuration Admin. */
@NullMarked
package org.kvorum.sharedconfig;

import org.jspecify.annotations.NullMarked;
