// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.stream.Stream;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.Upkeep;

/** The report of a member with {@code --auto-repair} in JSON. Only members of Kvorum request it. */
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
        json.addProperty("applied", report.appliedIndex());
        json.addProperty("revision", report.revision());
        json.addProperty("leads", report.leads());
        json.addProperty("confirmed", report.confirmed());
        json.add("vacancies", JsonParser.parseString(JsonAnswers.members(report.vacancies())));
        json.addProperty("defragmentation", report.upkeep().defragmentation().name());
        json.addProperty("hasRoom", report.upkeep().hasRoom());
        json.addProperty("delayMillis", report.upkeep().delayMillis());
        json.addProperty("resting", report.upkeep().resting());
        return json.toString();
    }

    static RepairReport read(JsonObject json) {
        return new RepairReport(
                Long.parseUnsignedLong(json.get("member").getAsString()),
                // A state of a later version is at least not a healthy one.
                constant(json.get("state"), RepairReport.State.STALLED),
                json.get("detail").getAsString(),
                json.get("term").getAsLong(),
                json.get("blank").getAsBoolean(),
                json.get("applied").getAsLong(),
                json.get("revision").getAsLong(),
                json.get("leads").getAsBoolean(),
                json.get("confirmed").getAsBoolean(),
                HttpPeerClient.readMembers(json.get("vacancies")),
                new Upkeep(
                        constant(json.get("defragmentation"), Upkeep.Defragmentation.ACTIVE),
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
