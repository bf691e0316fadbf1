// SPDX-License-Identifier: Apache-2.0
/** Responds to the requests of clients and of other members. Each role of the member has a class here. */
@NullMarked
package org.kvorum.server.request;

import org.jspecify.annotations.NullMarked;
