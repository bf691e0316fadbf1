// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.failpoints;

import org.jspecify.annotations.NullMarked;
