// SPDX-License-Identifier: Apache-2.0
/**
 * The commands with their help texts. {@code GetVerb} is {@code kvorumctl get}. {@code LeaseVerb} is the family
 * {@code kvorumctl lease}, and its longer command {@code lease keep-alive} is {@code LeaseKeepAlive}.
 */
@NullMarked
package org.kvorum.cli.verb;

import org.jspecify.annotations.NullMarked;
