// SPDX-License-Identifier: Apache-2.0
/** The jars that an operator adds. Their bundles follow the files while the process runs. */
@NullMarked
package org.kvorum.launcher.plugins;

import org.jspecify.annotations.NullMarked;
