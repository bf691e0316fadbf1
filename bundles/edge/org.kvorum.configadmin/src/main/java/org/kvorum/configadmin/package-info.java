// SPDX-License-Identifier: Apache-2.0
/**
 * Members as configurations of the factory {@code org.kvorum.member}: they change the settings of the first member, and
 * define additional members in the same framework.
 */
@NullMarked
package org.kvorum.configadmin;

import org.jspecify.annotations.NullMarked;
