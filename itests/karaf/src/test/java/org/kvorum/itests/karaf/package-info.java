// SPDX-License-Identifier: Apache-2.0
/** Tests the features in a real Karaf. Pax Exam starts it, and runs the tests inside it. */
@NullMarked
package org.kvorum.itests.karaf;

import org.jspecify.annotations.NullMarked;
