// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.backup;

/**
 * An object in the list of a directory.
 *
 * @param name the last part of its name
 * @param sizeBytes its length
 */
public record StoredObject(String name, long sizeBytes) {}
