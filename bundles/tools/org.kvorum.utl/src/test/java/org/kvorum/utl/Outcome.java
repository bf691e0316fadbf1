// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.kvorum.cli.StandardStreams;

/** The exit code and the outputs of a command line. */
record Outcome(int code, String output, String errors) {
    static Outcome of(Object... words) {
        var output = new ByteArrayOutputStream();
        var errors = new ByteArrayOutputStream();
        int code = UtlMain.run(
                Stream.of(words).map(String::valueOf).toList(),
                new StandardStreams(InputStream.nullInputStream(), output, errors));
        return new Outcome(code, output.toString(StandardCharsets.UTF_8), errors.toString(StandardCharsets.UTF_8));
    }

    /** Runs a command line that must succeed, and returns its output. */
    static String succeeds(Object... words) {
        var outcome = of(words);
        assertThat(outcome.code()).as("%s", outcome).isZero();
        return outcome.output();
    }

    /** Runs a command line that must end with the code, and returns its errors. */
    static String fails(int code, Object... words) {
        var outcome = of(words);
        assertThat(outcome.code()).as("%s", outcome).isEqualTo(code);
        return outcome.errors();
    }
}
