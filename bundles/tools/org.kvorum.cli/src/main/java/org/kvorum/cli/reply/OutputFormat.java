// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import java.util.Locale;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.BufferedOutput;
import org.kvorum.cli.text.GoJson;
import org.kvorum.cli.text.GoQuote;

/** The output formats. */
public enum OutputFormat {
    /** For humans; the default. */
    SIMPLE,
    /** One field on each line. */
    FIELDS,
    /** One line of JSON. */
    JSON,
    /** The encoded protobuf message. */
    PROTOBUF,
    /** A table with a frame. */
    TABLE;

    /** Prints a reply and flushes it. Holds the lock of the output, so that replies of several threads do not mix. */
    public final void show(Reply reply, Style style, BufferedOutput output) {
        synchronized (output) {
            switch (this) {
                case SIMPLE -> reply.simple(new SimplePrinter(output, style));
                case FIELDS -> reply.fields(new Fields(output, style.hex()));
                case JSON -> output.line(GoJson.of(reply.json(style.hex())));
                case PROTOBUF -> output.bytes(reply.protobuf().toByteString());
                case TABLE -> output.text(reply.table().framed(style.columns()));
            }
            output.flush();
        }
    }

    /** Returns the format of the name. */
    public static OutputFormat named(String name) {
        return switch (name) {
            case "simple" -> SIMPLE;
            case "fields" -> FIELDS;
            case "json" -> JSON;
            case "protobuf" -> PROTOBUF;
            case "table" -> TABLE;
            default ->
                throw new CommandFailure(
                        CommandFailure.BAD_FEATURE,
                        "unsupported output format " + GoQuote.quote(name)
                                + "; -w must be simple, json, table, fields or protobuf");
        };
    }

    /** Returns the failure for a reply that does not support the format. */
    static CommandFailure unsupported(OutputFormat format) {
        return new CommandFailure(
                CommandFailure.BAD_FEATURE, format.name().toLowerCase(Locale.ROOT) + " not supported as output format");
    }
}
