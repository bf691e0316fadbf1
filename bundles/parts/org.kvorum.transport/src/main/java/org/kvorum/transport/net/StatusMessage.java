// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import com.google.gson.JsonObject;
import java.util.List;
import org.kvorum.api.member.MemberStatus;

/** The state of a member in JSON. Only Kvorum members request it. */
public final class StatusMessage {
    /** The path of the request. */
    public static final String PATH = "/kvorum/status";

    private StatusMessage() {}

    /** Encodes a state, without its alarms: every member knows them. */
    public static String write(MemberStatus status) {
        var json = new JsonObject();
        json.addProperty("member", Long.toUnsignedString(status.memberId()));
        json.addProperty("cluster", Long.toUnsignedString(status.clusterId()));
        json.addProperty("term", status.term());
        json.addProperty("leader", Long.toUnsignedString(status.leader()));
        json.addProperty("learner", status.learner());
        json.addProperty("committed", status.committedIndex());
        json.addProperty("applied", status.appliedIndex());
        json.addProperty("revision", status.revision());
        json.addProperty("clusterVersion", status.clusterVersion());
        json.addProperty("storageVersion", status.storageVersion());
        json.addProperty("size", status.dbSizeBytes());
        json.addProperty("sizeInUse", status.dbSizeInUseBytes());
        json.addProperty("quota", status.quotaBytes());
        return json.toString();
    }

    static MemberStatus read(JsonObject json) {
        return new MemberStatus(
                Long.parseUnsignedLong(json.get("member").getAsString()),
                Long.parseUnsignedLong(json.get("cluster").getAsString()),
                json.get("term").getAsLong(),
                Long.parseUnsignedLong(json.get("leader").getAsString()),
                json.get("learner").getAsBoolean(),
                json.get("committed").getAsLong(),
                json.get("applied").getAsLong(),
                json.get("revision").getAsLong(),
                json.get("clusterVersion").getAsString(),
                json.get("storageVersion").getAsString(),
                json.get("size").getAsLong(),
                json.get("sizeInUse").getAsLong(),
                json.get("quota").getAsLong(),
                List.of());
    }
}
