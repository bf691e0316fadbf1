// SPDX-License-Identifier: Apache-2.0
/** Works on the files of a member that does not run. */
@NullMarked
package org.kvorum.server.offline;

import org.jspecify.annotations.NullMarked;
