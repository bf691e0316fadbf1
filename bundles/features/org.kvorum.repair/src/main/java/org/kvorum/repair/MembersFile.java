// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.settings.Setting;
import org.kvorum.support.SmallFiles;
import org.kvorum.text.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads {@code --members-file}. All methods block. Thread-safe. */
final class MembersFile {
    private static final Logger LOG = LoggerFactory.getLogger(MembersFile.class);

    private final RepairContext context;
    private final MembershipFactory memberships;
    private volatile String lastError = "";

    MembersFile(RepairContext context, MembershipFactory memberships) {
        this.context = context;
        this.memberships = memberships;
    }

    /** Returns the members in the file; none without the flag, and while the file is not valid. */
    List<MemberInfo> read() {
        var path = context.settings().get(Setting.MEMBERS_FILE);
        if (path.isEmpty()) {
            return List.of();
        }
        try {
            var members = parse(path, SmallFiles.readText(context.environment().disk(), Path.of(path)), memberships);
            lastError = "";
            return members;
        } catch (IOException | IllegalArgumentException e) {
            if (!lastError.equals(ErrorText.of(e))) {
                lastError = ErrorText.of(e);
                LOG.atWarn()
                        .addKeyValue("path", path)
                        .addKeyValue("error", lastError)
                        .log("cannot read --members-file; no members are added or removed until it is fixed");
            }
            return List.of();
        }
    }

    static List<MemberInfo> parse(String file, String text, MembershipFactory memberships) throws IOException {
        var lines = text.lines().toList();
        var entries = new ArrayList<String>();
        for (int i = 0; i < lines.size(); i++) {
            var where = file + ": line " + (i + 1) + ": ";
            if (i == lines.size() - 1 && !text.endsWith("\n")) {
                throw new IOException(where + "the file may be truncated: it must end with a line break");
            }
            for (var entry : lines.get(i).split("[\\s,]+", -1)) {
                if (entry.startsWith("#")) {
                    // It would be part of a name, and the member would stay.
                    throw new IOException(where + "the file cannot have comments; delete the text");
                }
                try {
                    if (!entry.isEmpty()) {
                        var _ = memberships.initial(entry, "");
                        entries.add(entry);
                    }
                } catch (IllegalArgumentException e) {
                    throw new IOException(where + String.valueOf(e.getMessage()).replace("--initial-cluster: ", ""), e);
                }
            }
        }
        if (text.strip().endsWith(",")) {
            throw new IOException(file + " may be truncated: it must not end with a comma");
        }
        if (entries.isEmpty()) {
            throw new IOException(file + " lists no member");
        }
        return memberships.initial(String.join(",", entries), "").members();
    }

    /** Returns whether the list has the address of this member. */
    boolean namesThisMember(List<MemberInfo> listed) {
        return has(listed, context.settings().get(Setting.INITIAL_ADVERTISE_PEER_URLS));
    }

    static boolean has(List<MemberInfo> listed, List<String> urls) {
        return listed.stream().anyMatch(member -> !Collections.disjoint(member.peerUrls(), urls));
    }
}
