// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.List;

/**
 * The result of a change of settings.
 *
 * @param applied the flags with a new value
 * @param fixed the flags that have an effect only at startup, and keep their value
 */
public record SettingsChange(List<String> applied, List<String> fixed) {
    public SettingsChange {
        applied = List.copyOf(applied);
        fixed = List.copyOf(fixed);
    }
}
