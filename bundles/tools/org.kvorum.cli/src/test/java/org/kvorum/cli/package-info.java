// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.cli;

import org.jspecify.annotations.NullMarked;
