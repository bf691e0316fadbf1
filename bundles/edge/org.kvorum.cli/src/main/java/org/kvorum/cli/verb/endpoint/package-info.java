// SPDX-License-Identifier: Apache-2.0
/** The family {@code endpoint}. */
@NullMarked
package org.kvorum.cli.verb.endpoint;

import org.jspecify.annotations.NullMarked;
