// SPDX-License-Identifier: Apache-2.0
/** This package describes a command, runs it, and makes its blocking calls to the cluster. */
@NullMarked
package org.kvorum.cli.command;

import org.jspecify.annotations.NullMarked;
