// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import static org.kvorum.bytes.wire.WireReader.findBytes;
import static org.kvorum.bytes.wire.WireReader.findMessage;
import static org.kvorum.bytes.wire.WireReader.findMessageOrEmpty;
import static org.kvorum.bytes.wire.WireReader.findNumber;
import static org.kvorum.bytes.wire.WireReader.findText;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.member.MaintenanceStatus.Defragmentation;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * The wire format of an {@link Inspection}, as {@code kvorum.proto} defines it. It is written by hand because generated
 * classes are slow to load. The number of an enum constant is its ordinal plus one.
 */
final class InspectionCodec {
    private static final int USUAL_BYTES = 1024;
    private static final long FEATURE_LEVEL = 1;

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
        out.message(6, body -> write(body, inspection.repairs()))
                .message(7, body -> write(body, inspection.space()))
                .message(8, body -> write(body, inspection.backup()))
                .varint(9, inspection.learnersMax());
        inspection.status().ifPresent(status -> out.message(10, body -> write(body, status)));
        inspection
                .report()
                .ifPresent(report -> out.message(
                        11, body -> write(body, report, report.cluster().token())));
        for (var event : inspection.events()) {
            out.message(
                    12,
                    body -> body.varint(1, event.time().toEpochMilli())
                            .string(2, event.kind())
                            .string(3, event.action())
                            .string(4, event.text())
                            .bool(5, event.warning()));
        }
        inspection
                .build()
                .ifPresent(build ->
                        out.message(13, body -> body.string(1, build.version()).string(2, build.commit())));
        inspection.health().forEach(health -> out.bytesPresent(15, health.encode(0)));
        out.varint(16, inspection.lastTerm());
        return out.varint(14, FEATURE_LEVEL).toBytes();
    }

    static Bytes encode(MemberHealth health, int paddingBytes) {
        var progress = health.progress();
        var out = new WireWriter(USUAL_BYTES + paddingBytes)
                .varint(1, health.memberId())
                .varint(2, health.clusterId())
                .varint(3, health.term())
                .varint(4, health.leader())
                .varint(5, health.priority())
                .bool(6, health.deferring())
                .bool(7, health.busy())
                .varint(8, health.elections())
                .varint(9, progress.lastIndex())
                .varint(10, progress.commitIndex())
                .varint(11, progress.lagMillis())
                .varint(12, progress.commitWaitMillis())
                .varint(13, progress.writeMillis())
                .varint(14, progress.slowMillis())
                .varint(15, progress.timeoutMillis());
        new TreeMap<>(health.links())
                .forEach((id, link) -> out.message(
                        16,
                        entry -> entry.varint(1, id)
                                .message(
                                        2,
                                        body -> body.varint(1, number(link.quality()))
                                                .varint(2, link.roundTripMillis()))));
        health.repair()
                .ifPresent(report ->
                        out.message(19, body -> write(body, report, 0)).varint(20, FEATURE_LEVEL));
        return out.bytes(17, Bytes.wrap(new byte[paddingBytes]))
                .varint(18, health.transfers())
                .toBytes();
    }

    private static void write(WireWriter out, MemberInfo member) {
        out.varint(1, member.id()).string(2, member.name());
        member.peerUrls().forEach(url -> out.bytesPresent(3, Bytes.utf8(url)));
        member.clientUrls().forEach(url -> out.bytesPresent(4, Bytes.utf8(url)));
        out.bool(5, member.learner());
    }

    private static void write(WireWriter out, MemberStatus status) {
        out.varint(1, status.memberId())
                .varint(2, status.clusterId())
                .varint(3, status.term())
                .varint(4, status.leader())
                .bool(5, status.learner())
                .varint(6, status.committedIndex())
                .varint(7, status.appliedIndex())
                .varint(8, status.revision())
                .string(9, status.clusterVersion())
                .string(10, status.storageVersion())
                .varint(11, status.dbSizeBytes())
                .varint(12, status.dbSizeInUseBytes())
                .varint(13, status.quotaBytes())
                .varint(14, status.leaderPriority());
    }

    private static void write(WireWriter out, RepairStatus repairs) {
        out.bool(1, repairs.enabled());
        new TreeMap<>(repairs.reports())
                .forEach((id, report) ->
                        out.message(2, entry -> entry.varint(1, id).message(2, body -> write(body, report, 0))));
        repairs.quarantined().forEach(path -> out.string(3, path));
    }

    private static void write(WireWriter out, RepairReport report, long token) {
        var data = report.data();
        var cluster = report.cluster();
        var maintenance = report.maintenance();
        out.varint(1, report.memberId())
                .varint(2, number(report.state()))
                .string(3, report.detail())
                .varint(4, report.term())
                .bool(5, report.blank())
                .varint(6, data.appliedIndex())
                .varint(7, data.revision())
                .bool(8, data.exact())
                .varint(9, data.sizeBytes())
                .bool(10, report.leads())
                .bool(11, report.confirmed())
                .varint(12, cluster.id())
                .varint(13, token);
        cluster.pendingReplacements().forEach(member -> out.message(14, body -> write(body, member)));
        cluster.replacements()
                .forEach((id, mark) ->
                        out.message(15, entry -> entry.varint(1, id).message(2, body -> write(body, mark))));
        cluster.forcedOut().forEach(id -> out.varintPresent(16, id));
        out.varint(17, number(maintenance.defragmentation()))
                .bool(18, maintenance.hasSpace())
                .varint(21, report.progress().receivedBytes())
                .varint(22, report.progress().totalBytes())
                .string(23, report.progress().error());
        cluster.approved().forEach(each -> out.varintPresent(24, each));
        report.request().ifPresent(request -> out.message(25, body -> write(body, request)));
    }

    private static void write(WireWriter out, RepairReport.Request request) {
        var data = request.data();
        out.varint(1, request.token())
                .string(2, request.name())
                .varint(3, data.clusterId())
                .varint(4, data.memberId())
                .varint(5, data.lastIndex())
                .varint(6, data.appliedIndex())
                .varint(7, data.keys())
                .varint(8, data.lastWrite().lastRevision())
                .varint(9, data.lastWrite().fromMicros())
                .varint(10, data.lastWrite().toMicros());
    }

    private static void write(WireWriter out, Replacement mark) {
        out.bool(1, mark.voter())
                .varint(2, mark.repairs())
                .varint(3, mark.time().getEpochSecond());
    }

    private static void write(WireWriter out, SpaceStatus space) {
        for (var forecast : space.forecasts()) {
            out.message(
                    1,
                    body -> body.varint(1, number(forecast.limit()))
                            .varint(2, forecast.freeBytes())
                            .varint(3, forecast.secondsUntilFull()));
        }
        for (var size : space.prefixes()) {
            out.message(
                    2,
                    body -> body.bytes(1, size.prefix()).varint(2, size.bytes()).varint(3, size.historyBytes()));
        }
        var disk = space.disk();
        out.varint(3, disk.databaseBytes()).varint(4, disk.walBytes()).varint(5, disk.otherBytes());
    }

    private static void write(WireWriter out, BackupStatus backup) {
        out.string(1, backup.target())
                .string(2, backup.timeline())
                .bool(3, backup.writing())
                .varint(4, backup.lag().toMillis())
                .varint(5, backup.lastSnapshot().map(Instant::toEpochMilli).orElse(0L))
                .varint(6, backup.lastVerification().map(Instant::toEpochMilli).orElse(0L));
        backup.problems().forEach(problem -> out.bytesPresent(7, Bytes.utf8(problem)));
        out.string(8, backup.recentGap());
    }

    static Inspection decodeFromPeer(Bytes in) {
        try {
            long level = findNumber(14, in);
            if (level != FEATURE_LEVEL) {
                return unknown("it has feature level " + level + ", but this member supports " + FEATURE_LEVEL);
            }
            var report = findMessage(11, in);
            return report != null && state(report).isEmpty()
                    ? unknown("it has a state of a newer version")
                    : decode(in);
        } catch (WireFormatException | DateTimeException e) {
            return unknown(String.valueOf(e.getMessage()));
        }
    }

    /** Without a state and a step of the defragmentation, a report is read as stalled and as defragmenting. */
    private static Inspection unknown(String reason) {
        return decode(new WireWriter(USUAL_BYTES)
                .message(11, report -> report.string(3, "its status is unknown: " + reason))
                .toBytes());
    }

    static Inspection decode(Bytes in) {
        return new Inspection(
                Instant.ofEpochMilli(findNumber(1, in)),
                findNumber(2, in) != 0,
                all(3, in).findFirst().map(fault -> new MemberFault(findNumber(1, fault) != 0, findText(2, fault))),
                findNumber(4, in),
                findNumber(16, in),
                all(5, in).map(InspectionCodec::member).toList(),
                repairs(findMessageOrEmpty(6, in)),
                space(findMessageOrEmpty(7, in)),
                backup(findMessageOrEmpty(8, in)),
                all(12, in).map(InspectionCodec::event).toList(),
                findNumber(9, in),
                Optional.ofNullable(findMessage(10, in)).map(InspectionCodec::status),
                Optional.ofNullable(findMessage(11, in)).map(InspectionCodec::report),
                all(13, in).findFirst().map(build -> new KvorumBuild(findText(1, build), findText(2, build))),
                all(15, in).map(InspectionCodec::health).toList());
    }

    static MemberHealth health(Bytes in) {
        return new MemberHealth(
                findNumber(1, in),
                findNumber(2, in),
                findNumber(3, in),
                findNumber(4, in),
                findNumber(5, in),
                findNumber(6, in) != 0,
                findNumber(7, in) != 0,
                findNumber(8, in),
                findNumber(18, in),
                new MemberHealth.Progress(
                        findNumber(9, in),
                        findNumber(10, in),
                        findNumber(11, in),
                        findNumber(12, in),
                        findNumber(13, in),
                        findNumber(14, in),
                        findNumber(15, in)),
                map(
                        16,
                        in,
                        link -> new MemberHealth.Link(
                                constant(Quality.values(), findNumber(1, link)).orElse(Quality.UNKNOWN),
                                findNumber(2, link))),
                Optional.ofNullable(findMessage(19, in))
                        .filter(report -> findNumber(20, in) == FEATURE_LEVEL)
                        .map(InspectionCodec::report));
    }

    private static MemberInfo member(Bytes in) {
        return new MemberInfo(
                findNumber(1, in),
                findText(2, in),
                all(3, in).map(Bytes::toStringUtf8).toList(),
                all(4, in).map(Bytes::toStringUtf8).toList(),
                findNumber(5, in) != 0);
    }

    private static MemberEvent event(Bytes in) {
        return new MemberEvent(
                Instant.ofEpochMilli(findNumber(1, in)),
                findText(2, in),
                findText(3, in),
                findText(4, in),
                findNumber(5, in) != 0);
    }

    private static MemberStatus status(Bytes in) {
        return new MemberStatus(
                findNumber(1, in),
                findNumber(2, in),
                findNumber(3, in),
                findNumber(4, in),
                findNumber(5, in) != 0,
                findNumber(6, in),
                findNumber(7, in),
                findNumber(8, in),
                findText(9, in),
                findText(10, in),
                findNumber(11, in),
                findNumber(12, in),
                findNumber(13, in),
                List.of(),
                findNumber(14, in));
    }

    private static RepairStatus repairs(Bytes in) {
        return new RepairStatus(
                findNumber(1, in) != 0,
                map(2, in, report -> state(report).isEmpty() ? null : report(report)),
                all(3, in).map(Bytes::toStringUtf8).toList());
    }

    private static Optional<RepairReport.State> state(Bytes report) {
        return constant(RepairReport.State.values(), findNumber(2, report));
    }

    private static RepairReport.Request request(Bytes in) {
        var lastWrite = new RevisionTimes.Span(findNumber(8, in), findNumber(9, in), findNumber(10, in));
        return new RepairReport.Request(
                findNumber(1, in),
                findText(2, in),
                new DataSummary(
                        findNumber(3, in),
                        findNumber(4, in),
                        findNumber(5, in),
                        findNumber(6, in),
                        findNumber(7, in),
                        lastWrite));
    }

    private static RepairReport report(Bytes in) {
        var replacements = map(
                15,
                in,
                mark -> new Replacement(
                        findNumber(1, mark) != 0,
                        (int) findNumber(2, mark),
                        Instant.ofEpochSecond(findNumber(3, mark))));
        var defragmentation =
                constant(Defragmentation.values(), findNumber(17, in)).orElse(Defragmentation.ACTIVE);
        return new RepairReport(
                findNumber(1, in),
                state(in).orElse(RepairReport.State.STALLED),
                findText(3, in),
                findNumber(4, in),
                findNumber(5, in) != 0,
                new RepairReport.Data(findNumber(6, in), findNumber(7, in), findNumber(8, in) != 0, findNumber(9, in)),
                findNumber(10, in) != 0,
                findNumber(11, in) != 0,
                new RepairReport.Cluster(
                        findNumber(12, in),
                        findNumber(13, in),
                        all(14, in).map(InspectionCodec::member).toList(),
                        replacements,
                        new HashSet<>(WireReader.findNumbers(16, in)),
                        new HashSet<>(WireReader.findNumbers(24, in))),
                new MaintenanceStatus(defragmentation, findNumber(18, in) != 0),
                new StepProgress(findNumber(21, in), findNumber(22, in), findText(23, in)),
                all(25, in).findFirst().map(InspectionCodec::request));
    }

    private static SpaceStatus space(Bytes in) {
        var forecasts = all(1, in)
                .flatMap(forecast -> constant(SpaceStatus.Limit.values(), findNumber(1, forecast)).stream()
                        .map(limit ->
                                new SpaceStatus.Forecast(limit, findNumber(2, forecast), findNumber(3, forecast))));
        var prefixes =
                all(2, in).map(size -> new PrefixSize(findBytes(1, size), findNumber(2, size), findNumber(3, size)));
        return new SpaceStatus(
                forecasts.toList(),
                prefixes.toList(),
                new SpaceStatus.DiskUsage(findNumber(3, in), findNumber(4, in), findNumber(5, in)));
    }

    private static BackupStatus backup(Bytes in) {
        return new BackupStatus(
                findText(1, in),
                findText(2, in),
                findNumber(3, in) != 0,
                Duration.ofMillis(findNumber(4, in)),
                time(findNumber(5, in)),
                time(findNumber(6, in)),
                all(7, in).map(Bytes::toStringUtf8).toList(),
                findText(8, in));
    }

    private static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    @SuppressWarnings("EnumOrdinal") // a test compares the order with kvorum.proto
    private static long number(Enum<?> constant) {
        return constant.ordinal() + 1L;
    }

    private static <E extends Enum<E>> Optional<E> constant(E[] constants, long number) {
        return Stream.of(constants)
                .filter(constant -> number(constant) == number)
                .findFirst();
    }

    /** Reads a map by member ID. Leaves out the entries whose value is read as {@code null}. */
    private static <V> Map<Long, V> map(int field, Bytes message, Function<Bytes, @Nullable V> read) {
        var map = new HashMap<Long, V>();
        all(field, message)
                .forEach(entry ->
                        map.compute(findNumber(1, entry), (id, old) -> read.apply(findMessageOrEmpty(2, entry))));
        return map;
    }

    private static Stream<Bytes> all(int field, Bytes message) {
        return WireReader.findAll(field, message).stream();
    }
}
