// SPDX-License-Identifier: Apache-2.0
/** The Helm chart, with the control plane of Kubernetes and with processes in place of containers. */
@NullMarked
package org.kvorum.itests.process.helm;

import org.jspecify.annotations.NullMarked;
