// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cluster;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Replacement;
import org.kvorum.bytes.Bytes;
import org.kvorum.text.Json;

/**
 * The JSON form of a member, as etcd writes it to the members bucket and to configuration changes.
 *
 * @param member the member
 * @param promote whether a configuration change only turns a learner into a voter
 * @param replacement {@code null} unless a repair has added the member; etcd ignores it
 */
record MemberJson(
        MemberInfo member, boolean promote, @Nullable Replacement replacement) {
    MemberJson(MemberInfo member, boolean promote) {
        this(member, promote, null);
    }

    /** Parses the JSON and ignores unknown fields. */
    static MemberJson decode(Bytes json) {
        long id = 0;
        String name = "";
        List<String> peerUrls = List.of();
        List<String> clientUrls = List.of();
        boolean learner = false;
        boolean promote = false;
        Replacement replacement = null;
        try (var in = new JsonReader(new StringReader(json.toStringUtf8()))) {
            in.beginObject();
            while (in.hasNext()) {
                switch (in.nextName()) {
                    case "id" -> id = Long.parseUnsignedLong(in.nextString());
                    case "name" -> name = in.nextString();
                    case "peerURLs" -> peerUrls = strings(in);
                    case "clientURLs" -> clientUrls = strings(in);
                    case "isLearner" -> learner = in.nextBoolean();
                    case "isPromote" -> promote = in.nextBoolean();
                    case "kvorumReplacement" -> replacement = replacement(in);
                    default -> in.skipValue();
                }
            }
            in.endObject();
        } catch (IOException | IllegalStateException | NumberFormatException | DateTimeException e) {
            throw new IllegalArgumentException("malformed member " + json, e);
        }
        return new MemberJson(new MemberInfo(id, name, peerUrls, clientUrls, learner), promote, replacement);
    }

    private static Replacement replacement(JsonReader in) throws IOException {
        in.beginArray();
        var read = new Replacement(in.nextBoolean(), in.nextInt(), Instant.ofEpochSecond(in.nextLong()));
        in.endArray();
        return read;
    }

    /** Returns the JSON with the fields in etcd's order. */
    Bytes encode() {
        var json = new Json()
                .put("id", Json.unsigned(member.id()))
                .put("peerURLs", promote ? null : member.peerUrls())
                .putNonEmpty("isLearner", member.learner())
                .putNonEmpty("name", member.name())
                .putNonEmpty("clientURLs", member.clientUrls())
                .putNonEmpty("isPromote", promote);
        if (replacement != null) {
            json.put(
                    "kvorumReplacement",
                    List.of(
                            replacement.voter(),
                            replacement.repairs(),
                            replacement.time().getEpochSecond()));
        }
        return Bytes.utf8(json.toString());
    }

    private static List<String> strings(JsonReader in) throws IOException {
        if (in.peek() == JsonToken.NULL) {
            in.nextNull();
            return List.of();
        }
        var values = new ArrayList<String>();
        in.beginArray();
        while (in.hasNext()) {
            values.add(in.nextString());
        }
        in.endArray();
        return List.copyOf(values);
    }
}
