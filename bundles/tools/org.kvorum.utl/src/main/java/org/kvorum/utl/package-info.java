// SPDX-License-Identifier: Apache-2.0
/** The executable kvorumutl: the commands of etcdutl, a check of stopped members, and the restore from a backup. */
@NullMarked
package org.kvorum.utl;

import org.jspecify.annotations.NullMarked;
