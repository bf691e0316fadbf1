// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

/** The positions in a revision from {@code from} to before {@code to}. */
record Span(int from, int to) {
    static final Span ALL = new Span(0, Integer.MAX_VALUE);
}
