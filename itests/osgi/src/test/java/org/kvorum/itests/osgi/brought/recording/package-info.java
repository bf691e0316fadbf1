// SPDX-License-Identifier: Apache-2.0
/** Components that record their life cycle in a service of the test, which may also throw or block. */
@NullMarked
package org.kvorum.itests.osgi.brought.recording;

import org.jspecify.annotations.NullMarked;
