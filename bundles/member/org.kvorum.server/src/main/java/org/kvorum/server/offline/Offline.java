// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.offline.OfflineState;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.server.start.Parts;

/** The tools for files of members that do not run, made of the parts of a running one. */
public record Offline(Parts parts) implements OfflineTools {
    @Override
    public OfflineState open(Path database) throws IOException {
        throw new IOException("this version cannot open " + database);
    }

    @Override
    public void restore(Path database, MemberSettings member, long bumpRevision) throws IOException {
        throw new IOException("this version cannot restore " + database);
    }
}