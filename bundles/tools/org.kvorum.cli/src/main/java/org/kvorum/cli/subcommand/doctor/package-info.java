// SPDX-License-Identifier: Apache-2.0
/** {@code doctor}: prints the diagnosis of a cluster, and guides the recovery from a lost quorum. */
@NullMarked
package org.kvorum.cli.subcommand.doctor;

import org.jspecify.annotations.NullMarked;
