// SPDX-License-Identifier: Apache-2.0
/**
 * The console in the browser. Its pages use the JSON gateway like any other client, so the permissions of the user
 * decide what they can do. This bundle adds the files of the pages, and data that the gateway does not provide: the
 * state of all members, parts of the key tree, and the recent history of the metrics.
 */
@NullMarked
package org.kvorum.console;

import org.jspecify.annotations.NullMarked;
