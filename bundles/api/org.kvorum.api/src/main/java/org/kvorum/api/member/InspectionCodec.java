// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import static org.kvorum.bytes.WireReader.BYTES;
import static org.kvorum.bytes.WireReader.findBytes;
import static org.kvorum.bytes.WireReader.findMessageOrEmpty;
import static org.kvorum.bytes.WireReader.findNumber;
import static org.kvorum.bytes.WireReader.findText;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.bytes.WireWriter;

/**
 * The wire format of an {@link Inspection}. Constants travel by name.
 *
 * <pre>
 * 1 time in ms   2 joined   3 fault {1 corrupt, 2 reason}   4 last index
 * 5 members {1 id, 2 name, 3 peer URLs, 4 client URLs, 5 learner}
 * 6 repairs {1 enabled, 2 most learners, 3 reports {1 id, 2 state, 3 detail, 4 in Raft},
 *            4 history {1 ms, 2 action, 3 reason}, 5 pending replacements, as members, 6 quarantined directories}
 * 7 space {1 forecasts {1 limit, 2 free bytes, 3 seconds}, 2 prefixes {1 prefix, 2 bytes, 3 bytes of history}}
 * 8 backup {1 target, 2 timeline, 3 writing, 4 lag in ms, 5 last snapshot in ms, 6 last verification in ms, 7 problems}
 * </pre>
 */
final class InspectionCodec {
    private static final int USUAL_BYTES = 1024;

    private InspectionCodec() {}

    static Bytes encode(Inspection inspection) {
        var out = new WireWriter(USUAL_BYTES)
                .varint(1, inspection.time().toEpochMilli())
                .bool(2, inspection.joined());
        inspection
                .fault()
                .ifPresent(fault ->
                        out.message(3, body -> body.bool(1, fault.corrupt()).string(2, fault.reason())));
        out.varint(4, inspection.lastIndex());
        inspection.members().forEach(member -> out.message(5, body -> write(body, member)));
        return out.message(6, body -> write(body, inspection.repairs()))
                .message(7, body -> write(body, inspection.space()))
                .message(8, body -> write(body, inspection.backup()))
                .toBytes();
    }

    private static void write(WireWriter out, MemberInfo member) {
        out.varint(1, member.id()).string(2, member.name());
        member.peerUrls().forEach(url -> out.bytesPresent(3, Bytes.utf8(url)));
        member.clientUrls().forEach(url -> out.bytesPresent(4, Bytes.utf8(url)));
        out.bool(5, member.learner());
    }

    private static void write(WireWriter out, Inspection.Repairs repairs) {
        out.bool(1, repairs.enabled()).varint(2, repairs.learnersMax());
        for (var report : repairs.reports()) {
            out.message(3, body -> body.varint(1, report.memberId())
                    .string(2, report.state().name())
                    .string(3, report.detail())
                    .bool(4, report.inRaft()));
        }
        for (var event : repairs.history()) {
            out.message(4, body -> body.varint(1, event.time().toEpochMilli())
                    .string(2, event.action())
                    .string(3, event.reason()));
        }
        repairs.pendingReplacements().forEach(member -> out.message(5, body -> write(body, member)));
        repairs.quarantined().forEach(path -> out.string(6, path));
    }

    private static void write(WireWriter out, SpaceStatus space) {
        for (var forecast : space.forecasts()) {
            out.message(1, body -> body.string(1, forecast.limit().name())
                    .varint(2, forecast.freeBytes())
                    .varint(3, forecast.secondsUntilFull()));
        }
        for (var size : space.prefixes()) {
            out.message(
                    2,
                    body -> body.bytes(1, size.prefix()).varint(2, size.bytes()).varint(3, size.historyBytes()));
        }
    }

    private static void write(WireWriter out, BackupStatus backup) {
        out.string(1, backup.target())
                .string(2, backup.timeline())
                .bool(3, backup.writing())
                .varint(4, backup.lag().toMillis())
                .varint(5, backup.lastSnapshot().map(Instant::toEpochMilli).orElse(0L))
                .varint(6, backup.lastVerification().map(Instant::toEpochMilli).orElse(0L));
        backup.problems().forEach(problem -> out.bytesPresent(7, Bytes.utf8(problem)));
    }

    static Inspection decode(Bytes in) {
        return new Inspection(
                Instant.ofEpochMilli(findNumber(1, in)),
                findNumber(2, in) != 0,
                all(3, in).findFirst().map(fault -> new MemberFault(findNumber(1, fault) != 0, findText(2, fault))),
                findNumber(4, in),
                all(5, in).map(InspectionCodec::member).toList(),
                repairs(findMessageOrEmpty(6, in)),
                space(findMessageOrEmpty(7, in)),
                backup(findMessageOrEmpty(8, in)));
    }

    private static MemberInfo member(Bytes in) {
        return new MemberInfo(
                findNumber(1, in),
                findText(2, in),
                all(3, in).map(Bytes::toStringUtf8).toList(),
                all(4, in).map(Bytes::toStringUtf8).toList(),
                findNumber(5, in) != 0);
    }

    private static Inspection.Repairs repairs(Bytes in) {
        var reports = all(3, in).flatMap(report -> named(RepairReport.State.values(), findText(2, report))
                .map(state -> new Inspection.Report(
                        findNumber(1, report), state, findText(3, report), findNumber(4, report) != 0)));
        var history = all(4, in)
                .map(event -> new RepairEvent(
                        Instant.ofEpochMilli(findNumber(1, event)), findText(2, event), findText(3, event)));
        return new Inspection.Repairs(
                findNumber(1, in) != 0,
                findNumber(2, in),
                reports.toList(),
                all(5, in).map(InspectionCodec::member).toList(),
                history.toList(),
                all(6, in).map(Bytes::toStringUtf8).toList());
    }

    private static SpaceStatus space(Bytes in) {
        var forecasts = all(1, in).flatMap(forecast -> named(SpaceStatus.Limit.values(), findText(1, forecast))
                .map(limit -> new SpaceStatus.Forecast(limit, findNumber(2, forecast), findNumber(3, forecast))));
        var prefixes =
                all(2, in).map(size -> new PrefixSize(findBytes(1, size), findNumber(2, size), findNumber(3, size)));
        return new SpaceStatus(forecasts.toList(), prefixes.toList());
    }

    private static BackupStatus backup(Bytes in) {
        return new BackupStatus(
                findText(1, in),
                findText(2, in),
                findNumber(3, in) != 0,
                Duration.ofMillis(findNumber(4, in)),
                time(findNumber(5, in)),
                time(findNumber(6, in)),
                all(7, in).map(Bytes::toStringUtf8).toList());
    }

    private static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    private static <E extends Enum<E>> Stream<E> named(E[] constants, String name) {
        return Stream.of(constants).filter(constant -> constant.name().equals(name));
    }

    private static Stream<Bytes> all(int field, Bytes message) {
        var found = Stream.<Bytes>builder();
        var in = new WireReader(message);
        while (in.next()) {
            if (in.tag() == BYTES + field) {
                found.add(in.bytes());
            } else {
                in.skip();
            }
        }
        return found.build();
    }
}
