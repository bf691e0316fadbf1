// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kvorum.cli.Values;
import org.kvorum.cli.text.BufferedOutput;

class FlagVariablesTest {
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @Test
    void theVariableForTheApiIsAcceptedAsByOlderClients() {
        assertThat(warnings(Map.of("ETCDCTL_API", "3"))).isEmpty();
        assertThat(warnings(Map.of("ETCDCTL_API", "2")))
                .contains("unrecognized environment variable")
                .contains("ETCDCTL_API=2");
    }

    private String warnings(Map<String, String> variables) {
        var log = new ClientLog(new BufferedOutput(errors), () -> Instant.EPOCH, false);
        new FlagVariables(List.of(), Set.of(), log).apply(new Values(Map.of(), Set.of()), variables);
        return errors.toString(StandardCharsets.UTF_8);
    }
}
