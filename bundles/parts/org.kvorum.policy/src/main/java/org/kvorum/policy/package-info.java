// SPDX-License-Identifier: Apache-2.0
/** Rate limits and quotas by user and by key prefix, and the audit log. Both are configured in JSON files. */
@NullMarked
package org.kvorum.policy;

import org.jspecify.annotations.NullMarked;
