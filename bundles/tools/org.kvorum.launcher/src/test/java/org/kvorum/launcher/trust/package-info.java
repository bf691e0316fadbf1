// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.launcher.trust;

import org.jspecify.annotations.NullMarked;
