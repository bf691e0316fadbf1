// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.support.MemberProcess;

/** A control group that limits the memory of a member, as a container does. Needs Linux, and usually root. */
record MemoryLimit(Path group) implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    /** Applies the limit from the member's next start. Close it after the member has ended. */
    static MemoryLimit of(ClusterMember member, long bytes) throws IOException {
        boolean version1 = Files.isDirectory(ROOT.resolve("memory"));
        var name = "kvorum-" + ProcessHandle.current().pid() + "-" + member.name();
        var group = (version1 ? ROOT.resolve("memory") : ROOT).resolve(name);
        try {
            Files.createDirectory(group);
        } catch (IOException e) {
            throw new IOException("cannot create a control group for the memory limit; run this as root", e);
        }
        Files.writeString(group.resolve(version1 ? "memory.limit_in_bytes" : "memory.max"), Long.toString(bytes));
        var script = Files.write(
                member.unit().directory().resolve("limited"),
                List.of(
                        "#!/bin/sh -e",
                        "echo $$ >'" + group + "/cgroup.procs'",
                        "exec '" + MemberProcess.program() + "' \"$@\""));
        member.process()
                .setProgram(Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------")));
        return new MemoryLimit(group);
    }

    @Override
    public void close() throws IOException {
        Files.delete(group);
    }
}
