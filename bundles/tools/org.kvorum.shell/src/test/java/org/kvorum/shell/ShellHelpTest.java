// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.service.command.Descriptor;
import org.junit.jupiter.api.Test;
import org.kvorum.cli.Commands;

final class ShellHelpTest {
    @Test
    void everyCommandHasALine() {
        var commands = Stream.of(KvorumCommands.class.getMethods())
                .filter(method -> method.isAnnotationPresent(Descriptor.class))
                .map(Method::getName)
                .toList();

        assertThat(ShellHelp.names()).contains("put").containsAll(commands).doesNotHaveDuplicates();
    }

    @Test
    void theShellHasAllCommandsOfKvorumctlThatAreAboutItsCluster() {
        assertThat(Commands.ofShell().candidates(List.of()))
                .filteredOn(name -> !ShellHelp.names().contains(name))
                .containsExactly("completion", "make-mirror", "options", "shell", "version");
    }
}
