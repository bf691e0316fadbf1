// SPDX-License-Identifier: Apache-2.0
/** The objects and the requests of a Kubernetes control plane. */
@NullMarked
package org.kvorum.bench.kubernetes;

import org.jspecify.annotations.NullMarked;
