// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

/**
 * A flag of a command, for lists and completion.
 *
 * @param names {@code --interactive} or {@code -i, --interactive}
 * @param value the word that stands for its value in help texts; empty for a switch
 * @param usage its description in a few words
 */
public record OptionInfo(String names, String value, String usage) {}
