// SPDX-License-Identifier: Apache-2.0
/**
 * The process: reads the command line, runs the framework with the distribution's bundles, and stops it after a signal
 * or a request of a component. It is not a bundle; it communicates with bundles through framework properties and
 * services.
 */
@NullMarked
package org.kvorum.launcher;

import org.jspecify.annotations.NullMarked;
