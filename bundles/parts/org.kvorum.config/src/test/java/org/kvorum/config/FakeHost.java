// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.settings.MemberSettings;

/** A host with the files of a test, and the address 10.1.2.3. */
record FakeHost(Map<String, String> files) implements HostSystem {
    @Override
    public byte[] read(Path file) throws IOException {
        var text = files.get(file.toString());
        if (text == null) {
            throw new NoSuchFileException(file.toString());
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Optional<String> defaultRouteAddress() {
        return Optional.of("10.1.2.3");
    }

    static CommandLineAction read(Map<String, String> environment, String... args) {
        return new SettingsReader(new FakeHost(Map.of())).read(List.of(args), environment);
    }

    static MemberSettings settings(String... args) {
        return settings(read(Map.of(), args));
    }

    static MemberSettings settings(CommandLineAction outcome) {
        if (outcome instanceof CommandLineAction.Run run) {
            return run.settings();
        }
        throw new UncheckedIOException(new IOException("does not run: " + outcome));
    }

    static MemberSettings yaml(String text) {
        return settings(yamlOutcome(text));
    }

    static CommandLineAction yamlOutcome(String text) {
        return new SettingsReader(new FakeHost(Map.of("/etc/etcd.yml", text)))
                .read(List.of("--config-file", "/etc/etcd.yml", "--name", "unheard"), Map.of("ETCD_MAX_WALS", "9"));
    }

    static String refusal(CommandLineAction outcome) {
        if (outcome instanceof CommandLineAction.Refusal refusal) {
            var last = refusal.notices().get(refusal.notices().size() - 1);
            return String.valueOf(last.fields().getOrDefault("error", last.message()));
        }
        return outcome.toString();
    }

    static List<String> warnings(CommandLineAction outcome) {
        if (outcome instanceof CommandLineAction.Run run) {
            return run.notices().stream()
                    .filter(notice -> notice.level() == Notice.Level.WARN)
                    .map(notice -> notice.message() + notice.fields())
                    .toList();
        }
        return List.of();
    }
}
