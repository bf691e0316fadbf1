// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

/**
 * The environment of one command line.
 *
 * @param connector opens the connections
 * @param streams standard input, output and error
 * @param host environment variables, clock and terminal
 * @param stop ends a waiting command; interrupting its thread has the same effect
 */
public record Execution(Connector connector, StandardStreams streams, CommandHost host, Stop stop) {}
