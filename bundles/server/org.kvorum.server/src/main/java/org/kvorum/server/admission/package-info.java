// SPDX-License-Identifier: Apache-2.0
/**
 * The one way of all requests into a member: permissions, limits, and the audit log. Begin with
 * {@link org.kvorum.server.admission.Admission}.
 */
@NullMarked
package org.kvorum.server.admission;

import org.jspecify.annotations.NullMarked;
