// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy;

import java.time.Duration;
import org.kvorum.text.GoDuration;
import picocli.CommandLine.ITypeConverter;

/** Reads durations in Go's notation. */
public final class DurationConverter implements ITypeConverter<Duration> {
    /** Creates the converter. */
    public DurationConverter() {}

    @Override
    public Duration convert(String text) {
        return GoDuration.parse(text);
    }
}
