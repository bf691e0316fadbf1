// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.backup.file;

import org.jspecify.annotations.NullMarked;
