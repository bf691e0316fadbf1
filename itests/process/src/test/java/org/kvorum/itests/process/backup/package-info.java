// SPDX-License-Identifier: Apache-2.0
/** The continuous backup in real processes, with a real S3 server. */
@NullMarked
package org.kvorum.itests.process.backup;

import org.jspecify.annotations.NullMarked;
