// SPDX-License-Identifier: Apache-2.0
/** Limits by user and by prefix, and the audit log. Both are configured by files in JSON. */
@NullMarked
package org.kvorum.policy;

import org.jspecify.annotations.NullMarked;
