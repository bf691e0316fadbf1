// SPDX-License-Identifier: Apache-2.0
/** Generated tests of the bounds on memory and work: each operation, with each data shape, consumer and engine. */
@NullMarked
package org.kvorum.itests.process.bounds;

import org.jspecify.annotations.NullMarked;
