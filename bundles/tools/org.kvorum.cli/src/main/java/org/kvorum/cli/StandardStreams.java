// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.io.InputStream;
import java.io.OutputStream;

/**
 * The standard streams of a command. It flushes after each line or message, and closes none of them.
 *
 * @param input read by {@code put} without a value, by {@code txn} and by {@code watch -i}
 * @param output for responses
 * @param errors for warnings and errors
 */
public record StandardStreams(InputStream input, OutputStream output, OutputStream errors) {}
