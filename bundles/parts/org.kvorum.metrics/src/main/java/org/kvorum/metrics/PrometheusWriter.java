// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.util.Map;
import java.util.StringJoiner;
import org.kvorum.spi.metrics.Sample;

/** Writes the lines of a page in Prometheus' text format, version 0.0.4. */
final class PrometheusWriter {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

    private PrometheusWriter() {}

    /** Returns the lines before the series of a name. */
    static String family(String name, String help, String type) {
        return "# HELP " + name + " " + escaped(help) + "\n# TYPE " + name + " " + type + "\n";
    }

    /** Returns the lines of a series; {@code labels} is the result of {@link #labels}. */
    static String sample(String name, String labels, Sample sample) {
        var out = new StringBuilder();
        if (sample instanceof Sample.Distribution histogram) {
            var before = labels.isEmpty() ? "" : labels + ",";
            for (var bucket : histogram.buckets()) {
                line(out, name, "_bucket", before + "le=\"" + GoFloat.text(bucket.upperBound()) + "\"", (double)
                        bucket.count());
            }
            line(out, name, "_sum", labels, histogram.sum());
            line(out, name, "_count", labels, (double) histogram.count());
        } else {
            line(out, name, "", labels, ((Sample.Value) sample).value());
        }
        return out.toString();
    }

    private static void line(StringBuilder out, String name, String suffix, String labels, double value) {
        out.append(name).append(suffix);
        if (!labels.isEmpty()) {
            out.append('{').append(labels).append('}');
        }
        out.append(' ').append(GoFloat.text(value)).append('\n');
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
