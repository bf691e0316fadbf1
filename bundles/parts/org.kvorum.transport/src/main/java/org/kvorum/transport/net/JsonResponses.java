// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import java.util.List;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.text.Json;

/** Creates the JSON responses of the peer port, with etcd's fields in the same order. */
public final class JsonResponses {
    private JsonResponses() {}

    public static String members(List<MemberInfo> members) {
        return Json.encodeHtmlSafe(members.stream().map(JsonResponses::member).toList());
    }

    private static Json member(MemberInfo member) {
        return new Json()
                .put("id", Json.unsigned(member.id()))
                .put("peerURLs", member.peerUrls())
                .putNonEmpty("isLearner", member.learner())
                .putNonEmpty("name", member.name())
                .putNonEmpty("clientURLs", member.clientUrls());
    }

    public static String versions(PeerVersions versions) {
        return Json.encodeHtmlSafe(new Json()
                .put("etcdserver", versions.server())
                .put("etcdcluster", versions.cluster())
                .put("storage", versions.storage()));
    }

    public static String hash(KvHash.Value value) {
        return new Json()
                .put("header", new Json().putNonEmpty("revision", value.currentRevision()))
                .putNonEmpty("hash", Integer.toUnsignedLong(value.hash()))
                .putNonEmpty("compact_revision", value.compactRevision())
                .putNonEmpty("hash_revision", value.hashRevision())
                .toString();
    }
}
