// SPDX-License-Identifier: Apache-2.0
/** {@code doctor}: collects the facts about a cluster, prints their diagnosis, and leads through a recovery. */
@NullMarked
package org.kvorum.cli.subcommand.doctor;

import org.jspecify.annotations.NullMarked;
