// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.backup.s3;

import org.jspecify.annotations.NullMarked;
