// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.util.Map;
import java.util.StringJoiner;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.metrics.Sample;

/** Writes a page in Prometheus' text format, version 0.0.4. */
final class PrometheusWriter {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

    private final StringBuilder out = new StringBuilder();

    void family(String name, String help, String type) {
        out.append("# HELP ").append(name).append(' ').append(escaped(help));
        out.append("\n# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    /** Writes the lines of a series; {@code labels} is the result of {@link #labels}. */
    void sample(String name, String labels, Sample sample) {
        if (sample instanceof Sample.Distribution histogram) {
            var before = labels.isEmpty() ? "" : labels + ",";
            for (var bucket : histogram.buckets()) {
                line(name, "_bucket", before + "le=\"" + GoFloat.text(bucket.upperBound()) + "\"", (double)
                        bucket.count());
            }
            line(name, "_sum", labels, histogram.sum());
            line(name, "_count", labels, (double) histogram.count());
        } else {
            line(name, "", labels, ((Sample.Value) sample).value());
        }
    }

    private void line(String name, String suffix, String labels, double value) {
        out.append(name).append(suffix);
        if (!labels.isEmpty()) {
            out.append('{').append(labels).append('}');
        }
        out.append(' ').append(GoFloat.text(value)).append('\n');
    }

    Bytes toBytes() {
        return Bytes.utf8(out.toString());
    }

    /** Returns the text between the braces, with the labels in the given order. */
    static String labels(Map<String, String> labels) {
        var text = new StringJoiner(",");
        for (var label : labels.entrySet()) {
            text.add(label.getKey() + "=\"" + escaped(label.getValue()).replace("\"", "\\\"") + "\"");
        }
        return text.toString();
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n");
    }
}
