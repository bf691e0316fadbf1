// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Instant;
import java.util.HashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.Replacement;

/** The report of a member with {@code --auto-repair} in JSON. Only Kvorum members request it. */
public final class RepairMessage {
    /** The path of the request for the report. */
    public static final String PATH = "/kvorum/repair";

    /** The path of the request for a database; the id of the receiver follows, in hexadecimal. */
    public static final String DATABASE_PATH = "/kvorum/database/";

    private RepairMessage() {}

    /** Encodes a report. */
    public static String write(RepairReport report) {
        var json = new JsonObject();
        json.addProperty("member", Long.toUnsignedString(report.memberId()));
        json.addProperty("state", report.state().name());
        json.addProperty("detail", report.detail());
        json.addProperty("term", report.term());
        json.addProperty("blank", report.blank());
        json.addProperty("applied", report.data().appliedIndex());
        json.addProperty("revision", report.data().revision());
        json.addProperty("exact", report.data().exact());
        json.addProperty("sizeBytes", report.data().sizeBytes());
        json.addProperty("leads", report.leads());
        json.addProperty("confirmed", report.confirmed());
        json.add("cluster", write(report.cluster()));
        json.addProperty(
                "defragmentation", report.maintenance().defragmentation().name());
        json.addProperty("hasRoom", report.maintenance().hasSpace());
        json.addProperty("delayMillis", report.maintenance().delayMillis());
        json.addProperty("resting", report.maintenance().coolingDown());
        return json.toString();
    }

    private static JsonObject write(RepairReport.Cluster cluster) {
        var json = new JsonObject();
        json.addProperty("id", Long.toUnsignedString(cluster.id()));
        json.addProperty("token", cluster.token());
        json.add("pendingReplacements", JsonParser.parseString(JsonResponses.members(cluster.pendingReplacements())));
        var replacements = new JsonObject();
        cluster.replacements().forEach((id, mark) -> {
            var each = new JsonObject();
            each.addProperty("voter", mark.voter());
            each.addProperty("repairs", mark.repairs());
            each.addProperty("time", mark.time().getEpochSecond());
            replacements.add(Long.toUnsignedString(id), each);
        });
        json.add("replacements", replacements);
        var forcedOut = new JsonArray();
        cluster.forcedOut().forEach(id -> forcedOut.add(Long.toUnsignedString(id)));
        json.add("forcedOut", forcedOut);
        return json;
    }

    private static RepairReport.Cluster cluster(JsonObject json) {
        var replacements = new HashMap<Long, Replacement>();
        json.getAsJsonObject("replacements").asMap().forEach((id, value) -> {
            var each = value.getAsJsonObject();
            replacements.put(
                    Long.parseUnsignedLong(id),
                    new Replacement(
                            each.get("voter").getAsBoolean(),
                            each.get("repairs").getAsInt(),
                            Instant.ofEpochSecond(each.get("time").getAsLong())));
        });
        return new RepairReport.Cluster(
                Long.parseUnsignedLong(json.get("id").getAsString()),
                json.get("token").getAsLong(),
                HttpPeerClient.readMembers(json.get("pendingReplacements")),
                replacements,
                json.getAsJsonArray("forcedOut").asList().stream()
                        .map(id -> Long.parseUnsignedLong(id.getAsString()))
                        .collect(Collectors.toSet()));
    }

    static RepairReport read(JsonObject json) {
        return new RepairReport(
                Long.parseUnsignedLong(json.get("member").getAsString()),
                // A state of a later version is at least not a healthy one.
                constant(json.get("state"), RepairReport.State.STALLED),
                json.get("detail").getAsString(),
                json.get("term").getAsLong(),
                json.get("blank").getAsBoolean(),
                new RepairReport.Data(
                        json.get("applied").getAsLong(),
                        json.get("revision").getAsLong(),
                        json.get("exact").getAsBoolean(),
                        json.get("sizeBytes").getAsLong()),
                json.get("leads").getAsBoolean(),
                json.get("confirmed").getAsBoolean(),
                cluster(json.getAsJsonObject("cluster")),
                new MaintenanceStatus(
                        constant(json.get("defragmentation"), MaintenanceStatus.Defragmentation.ACTIVE),
                        json.get("hasRoom").getAsBoolean(),
                        json.get("delayMillis").getAsLong(),
                        json.get("resting").getAsBoolean()));
    }

    private static <E extends Enum<E>> E constant(JsonElement name, E unknown) {
        return Stream.of(unknown.getDeclaringClass().getEnumConstants())
                .filter(each -> each.name().equals(name.getAsString()))
                .findFirst()
                .orElse(unknown);
    }
}
