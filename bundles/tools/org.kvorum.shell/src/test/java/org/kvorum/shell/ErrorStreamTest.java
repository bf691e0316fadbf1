// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class ErrorStreamTest {
    private final ByteArrayOutputStream shell = new ByteArrayOutputStream();
    private final ErrorStream errors = new ErrorStream(shell);

    @Test
    void failureIsReturnedWithoutItsLogLine() throws IOException {
        say("{\"level\":\"warn\",\"msg\":\"retrying\"}\nError: etcdserver: no leader\n");

        assertThat(errors.failure()).isEqualTo("etcdserver: no leader");
        assertThat(shell.size()).isZero();
    }

    @Test
    void warningIsPrintedAtOnce() throws IOException {
        say("Warning: Keys will be ");
        say("deleted.\n");

        assertThat(shell.toString(StandardCharsets.UTF_8)).isEqualTo("Warning: Keys will be deleted.\n");
        assertThat(errors.failure()).isEmpty();
    }

    @Test
    void linesAfterAFailureBelongToIt() throws IOException {
        say("Error: unknown flag: --x\nUsage:\n  get [flags]\n\n");

        assertThat(errors.failure()).isEqualTo("unknown flag: --x\nUsage:\n  get [flags]");
        assertThat(shell.size()).isZero();
    }

    private void say(String text) throws IOException {
        errors.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
