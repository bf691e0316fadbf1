// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.console.keys;

import org.jspecify.annotations.NullMarked;
