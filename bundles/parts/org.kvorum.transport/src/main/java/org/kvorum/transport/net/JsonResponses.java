// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import java.util.List;
import java.util.stream.Collectors;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.text.JsonString;

/** Creates the JSON answers of the peer port, with etcd's fields in the same order. */
public final class JsonResponses {
    private JsonResponses() {}

    public static String members(List<MemberInfo> members) {
        return members.stream().map(JsonResponses::member).collect(Collectors.joining(",", "[", "]"));
    }

    private static String member(MemberInfo member) {
        var json = new StringBuilder("{\"id\":").append(Long.toUnsignedString(member.id()));
        json.append(",\"peerURLs\":").append(strings(member.peerUrls()));
        if (member.learner()) {
            json.append(",\"isLearner\":true");
        }
        if (!member.name().isEmpty()) {
            json.append(",\"name\":").append(JsonString.quoteForHtml(member.name()));
        }
        if (!member.clientUrls().isEmpty()) {
            json.append(",\"clientURLs\":").append(strings(member.clientUrls()));
        }
        return json.append('}').toString();
    }

    public static String versions(PeerVersions versions) {
        return "{\"etcdserver\":" + JsonString.quoteForHtml(versions.server()) + ",\"etcdcluster\":"
                + JsonString.quoteForHtml(versions.cluster()) + ",\"storage\":"
                + JsonString.quoteForHtml(versions.storage()) + "}";
    }

    public static String hash(KvHash.Value value) {
        var json = new StringBuilder("{\"header\":{");
        if (value.currentRevision() != 0) {
            json.append("\"revision\":").append(value.currentRevision());
        }
        json.append('}');
        number(json, "hash", Integer.toUnsignedLong(value.hash()));
        number(json, "compact_revision", value.compactRevision());
        number(json, "hash_revision", value.hashRevision());
        return json.append('}').toString();
    }

    private static void number(StringBuilder json, String name, long value) {
        if (value != 0) {
            json.append(",\"").append(name).append("\":").append(value);
        }
    }

    private static String strings(List<String> texts) {
        return texts.stream().map(JsonString::quoteForHtml).collect(Collectors.joining(",", "[", "]"));
    }
}
