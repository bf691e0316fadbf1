// SPDX-License-Identifier: Apache-2.0
/** How a request of a page is checked, admitted and carried to the member that it is for. */
@NullMarked
package org.kvorum.console.request;

import org.jspecify.annotations.NullMarked;
