// SPDX-License-Identifier: Apache-2.0
/** The members, their health, their backup, and what has happened to them. */
@NullMarked
package org.kvorum.console.cluster;

import org.jspecify.annotations.NullMarked;
