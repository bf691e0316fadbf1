// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberMaintenance;
import org.kvorum.api.member.StorageState;
import org.kvorum.cli.Commands;
import org.kvorum.config.MemberDefinitions;
import org.osgi.framework.BundleContext;

final class CandidatesTest {
    private final LocalMembers targets = new LocalMembers(new MemberDefinitions(nothing(BundleContext.class)));
    private final Candidates candidates = new Candidates(Commands.ofShell(), targets, nothing(BundleContext.class));

    @Test
    void completesCommandsOfKvorumctl() {
        assertThat(after(List.of("member"), "")).contains("add", "promote").doesNotContain("member");
        assertThat(after(List.of("kvorum:lease"), "k")).contains("keep-alive");
        assertThat(after(List.of("member", "add"), "")).isEmpty();
        assertThat(after(List.of("status"), "")).isEmpty();
        assertThat(after(List.of("lb"), "")).isEmpty();
        assertThat(after(List.of(), "")).contains("put", "platform", "lb", "help");
    }

    @Test
    void completesOwnCommands() {
        assertThat(after(List.of("raft"), "")).containsExactly("state", "progress", "log");
        assertThat(after(List.of("config", "set"), "")).contains("quota-backend-bytes", "name");
        assertThat(after(List.of("config", "set", "name"), "")).isEmpty();
        assertThat(after(List.of("top"), "")).isEmpty();
    }

    @Test
    void completesStorageEngines() {
        assertThat(after(List.of("storage", "switch"), "")).isEmpty();
        var state = new StorageState("xodus", List.of("xodus", "memory"), true, 0, 0, 0, Optional.empty());
        var member = (KvorumMember) Proxy.newProxyInstance(
                KvorumMember.class.getClassLoader(),
                new Class<?>[] {KvorumMember.class, MemberMaintenance.class},
                (self, method, arguments) -> method.getName().equals("storage") ? state : self);
        targets.addMember(member, Map.of(KvorumMember.NAME, "m"));
        assertThat(after(List.of("storage", "switch"), "")).containsExactly("memory", "xodus");
    }

    @Test
    void completesLongFlags() {
        assertThat(after(List.of("get"), "--")).contains("--prefix", "--from-key", "--json", "--member");
        assertThat(after(List.of("lease", "timetolive"), "--k")).contains("--keys");
        assertThat(after(List.of("compact"), "-")).contains("--physical");
        assertThat(after(List.of("raft"), "-")).containsExactly("--help", "--json", "--member");
    }

    private List<String> after(List<String> words, String begun) {
        return candidates.after(words, begun, Optional.empty());
    }

    private static <T> T nothing(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> null));
    }
}
