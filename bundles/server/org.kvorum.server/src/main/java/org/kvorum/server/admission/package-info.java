// SPDX-License-Identifier: Apache-2.0
/**
 * The single entry point of all requests into a member: permissions, limits, and the audit log. Start with
 * {@link org.kvorum.server.admission.Admission}.
 */
@NullMarked
package org.kvorum.server.admission;

import org.jspecify.annotations.NullMarked;
