// SPDX-License-Identifier: Apache-2.0
/**
 * Configuration Admin support. Each configuration of the factory {@code org.kvorum.member} changes the settings of the
 * first member, or defines an additional member in the same framework.
 */
@NullMarked
package org.kvorum.configadmin;

import org.jspecify.annotations.NullMarked;
