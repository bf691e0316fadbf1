// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.utl;

import org.jspecify.annotations.NullMarked;
