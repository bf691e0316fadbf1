// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import static org.kvorum.bytes.wire.WireReader.findNumber;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.AlarmRequest;
import org.kvorum.proto.etcdserverpb.AlarmMember;
import org.kvorum.spi.storage.Bucket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** The active alarms, in the alarm bucket. Changed on the apply loop, read on any thread. */
public final class Alarms {
    private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);

    /** An alarm, with its place in the list, in the next version of the list, and in a response. */
    private static final int ALARM_BYTES = 256;

    /** A client can name any member id, and a series stays after its alarm has ended. */
    private static final int SERIES_MAX = 1000;

    private final Set<AlarmRequest> withSeries = new HashSet<>();
    private final Backend backend;
    private final Metrics.Gauge shown;
    private volatile List<AlarmRequest> active;

    /** Reads the alarms of the backend. */
    public Alarms(Backend backend, Metrics metrics) {
        this.backend = backend;
        this.shown = metrics.gauge(
                "etcd_debugging_server_alarms",
                "1 for each active alarm, by member and alarm type.",
                "server_id",
                "alarm_type");
        this.active = read(backend);
        show(1);
    }

    /** Reads the alarms again, after the contents of the backend were replaced. Apply loop. */
    public void restore() {
        show(0);
        active = read(backend);
        show(1);
    }

    private void show(int value) {
        active.forEach(alarm -> show(alarm, value));
    }

    private void show(AlarmRequest alarm, int value) {
        if (withSeries.size() < SERIES_MAX || withSeries.contains(alarm)) {
            withSeries.add(alarm);
            shown.set(value, Long.toHexString(alarm.memberId()), kind(alarm));
        }
    }

    /** Returns how much of the heap the alarms need. */
    public long heapBytes() {
        return (long) ALARM_BYTES * active.size();
    }

    private static String kind(AlarmRequest alarm) {
        return alarm.alarm() == AlarmRequest.CORRUPT ? "CORRUPT" : "NOSPACE";
    }

    /** Deactivates all alarms, and returns their descriptions. Only for a database that no member runs on. */
    public List<String> dropAll() {
        var dropped = active;
        dropped.forEach(this::deactivate);
        return dropped.stream()
                .map(alarm -> kind(alarm) + " of member " + Long.toHexString(alarm.memberId()))
                .toList();
    }

    private static List<AlarmRequest> read(Backend backend) {
        var found = new ArrayList<AlarmRequest>();
        try (var view = backend.view();
                var cursor = view.cursor(Bucket.ALARM, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                found.add(decode(cursor.key()));
            }
        }
        return List.copyOf(found);
    }

    /** Returns the active alarms of the kind, all of them for {@link AlarmRequest#NONE}. */
    public List<AlarmRequest> list(int kind) {
        return kind == AlarmRequest.NONE
                ? active
                : active.stream().filter(alarm -> alarm.alarm() == kind).toList();
    }

    public boolean isActive(int kind) {
        for (var alarm : active) {
            if (alarm.alarm() == kind) {
                return true;
            }
        }
        return false;
    }

    /** Executes a request and returns the affected alarms. */
    List<AlarmRequest> apply(AlarmRequest request) {
        return switch (request.action()) {
            case AlarmRequest.GET -> list(request.alarm());
            case AlarmRequest.ACTIVATE -> activate(request);
            case AlarmRequest.DEACTIVATE -> {
                var disarmed = deactivate(request);
                disarmed.forEach(alarm -> about(alarm, LOG.atInfo()).log("alarm disarmed"));
                yield disarmed;
            }
            default -> List.of();
        };
    }

    private static LoggingEventBuilder about(AlarmRequest alarm, LoggingEventBuilder line) {
        return line.addKeyValue("alarm", kind(alarm)).addKeyValue("from", Long.toHexString(alarm.memberId()));
    }

    private List<AlarmRequest> activate(AlarmRequest request) {
        if (request.alarm() == AlarmRequest.NONE) {
            return List.of();
        }
        var alarm = new AlarmRequest(AlarmRequest.GET, request.memberId(), request.alarm());
        if (!active.contains(alarm)) {
            backend.put(Bucket.ALARM, encode(alarm), Bytes.EMPTY);
            var changed = new ArrayList<>(active);
            changed.add(alarm);
            active = List.copyOf(changed);
            show(alarm, 1);
            about(alarm, LOG.atWarn()).log("alarm raised");
        }
        return List.of(alarm);
    }

    private List<AlarmRequest> deactivate(AlarmRequest request) {
        var alarm = new AlarmRequest(AlarmRequest.GET, request.memberId(), request.alarm());
        if (!active.contains(alarm)) {
            return List.of();
        }
        backend.delete(Bucket.ALARM, encode(alarm));
        active = active.stream().filter(other -> !other.equals(alarm)).toList();
        show(alarm, 0);
        return List.of(alarm);
    }

    /** An {@code etcdserverpb.AlarmMember}: member and kind. */
    private static Bytes encode(AlarmRequest alarm) {
        return new WireWriter(16)
                .varint(AlarmMember.MEMBERID_FIELD_NUMBER, alarm.memberId())
                .varint(AlarmMember.ALARM_FIELD_NUMBER, alarm.alarm())
                .toBytes();
    }

    private static AlarmRequest decode(Bytes message) {
        int kind = (int) findNumber(AlarmMember.ALARM_FIELD_NUMBER, message);
        return new AlarmRequest(AlarmRequest.GET, findNumber(AlarmMember.MEMBERID_FIELD_NUMBER, message), kind);
    }
}
