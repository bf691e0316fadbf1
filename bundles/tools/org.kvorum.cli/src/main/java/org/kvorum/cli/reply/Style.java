// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

/**
 * Options for printing.
 *
 * @param hex whether to print bytes and IDs in hexadecimal
 * @param valueOnly whether to omit keys
 * @param columns the width that a table must fit; 0 for any
 */
public record Style(boolean hex, boolean valueOnly, int columns) {}
