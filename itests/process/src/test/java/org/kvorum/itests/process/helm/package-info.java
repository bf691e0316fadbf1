// SPDX-License-Identifier: Apache-2.0
/** What the Helm chart renders, and the chart, the container image and the static pod in real pods. */
@NullMarked
package org.kvorum.itests.process.helm;

import org.jspecify.annotations.NullMarked;
