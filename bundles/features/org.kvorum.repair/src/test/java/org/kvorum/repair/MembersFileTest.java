// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.itests.support.SavedTexts;
import org.kvorum.text.TextFiles;

/** The members file, as people write it. */
final class MembersFileTest {
    @Test
    void noFormIsMisread() throws Exception {
        SavedTexts.check(
                "members", "é=http://a:1,\nb=http://b:1\n", content -> parse(TextFiles.decode("members", content)));
    }

    @Test
    void aWrongLineIsNamed() {
        assertThatThrownBy(() -> parse("a=http://a:1\n#b=http://b:1\n"))
                .hasMessageStartingWith("members: line 2: the file cannot have comments");
        assertThatThrownBy(() -> parse("a=http://a:1\nb = http://b:1\n"))
                .hasMessage("members: line 2: \"b\" is not of the form name=url");
    }

    private static List<MemberInfo> parse(String text) throws IOException {
        return MembersFile.parse("members", text, new BackendMembershipFactory());
    }
}
