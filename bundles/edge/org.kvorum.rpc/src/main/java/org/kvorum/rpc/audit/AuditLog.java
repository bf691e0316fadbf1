// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.audit;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.bytes.Bytes;
import org.kvorum.text.GoDuration;
import org.kvorum.text.JsonString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a line in JSON for each request that the policy includes, and for each refused login and request. It contains keys, but never values or passwords. Thread-safe; a
 * thread of its own writes the file.
 */
public final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int WAITING_MAX = 10_000;

    private final AuditPolicy policy;
    private final AuditFile file;
    private final InstantSource clock;
    private final EventLoop writer;
    private final CounterSeries dropped;
    private final Semaphore room = new Semaphore(WAITING_MAX);
    private boolean broken;

    /**
     * Opens the file.
     *
     * @param name the name of the file, or {@code stdout}
     * @throws IOException if it cannot be written
     */
    public AuditLog(String name, AuditPolicy policy, Metrics metrics, Environment environment) throws IOException {
        this.policy = policy;
        this.file = new AuditFile(name, policy);
        this.clock = environment.clock();
        this.dropped = metrics.counter(
                        "kvorum_audit_dropped_total", "The number of lines that the audit log had no room for.")
                .with();
        this.writer = environment.newEventLoop("audit", failure -> LOG.error("the audit log has ended", failure));
    }

    /**
     * Records a request that has ended.
     *
     * @param method the full name, such as {@code etcdserverpb.KV/Put}
     * @param error the reason if it has failed
     * @param response the response, or nothing if it was sent in parts
     */
    public void record(
            String method,
            RpcContext context,
            Bytes request,
            @Nullable RpcException error,
            Bytes response,
            long nanos) {
        var subject = Subject.of(method, request);
        var user = context.clientName();
        if (!policy.includes(user, subject.key(), subject.write()) && !isRefusal(error)) {
            return;
        }
        if (policy.blocks()) {
            room.acquireUninterruptibly();
        } else if (!room.tryAcquire()) {
            dropped.increment();
            return;
        }
        var line = new StringBuilder(256)
                .append("{\"ts\":\"")
                .append(clock.instant())
                .append("\",\"user\":")
                .append(JsonString.quote(user))
                .append(",\"remote\":")
                .append(JsonString.quote(context.remoteAddress()))
                .append(",\"method\":\"")
                .append(method)
                .append("\",\"request\":")
                .append(JsonString.quote(subject.text().strip()));
        long revision = Subject.revision(response);
        if (revision != 0) {
            line.append(",\"revision\":").append(revision);
        }
        line.append(",\"code\":").append(error == null ? 0 : error.code().number());
        if (error != null) {
            line.append(",\"error\":").append(JsonString.quote(error.text()));
        }
        line.append(",\"took\":\"")
                .append(GoDuration.format(Duration.ofNanos(nanos)))
                .append("\"}");
        writer.execute(() -> write(line.toString()));
    }

    private static boolean isRefusal(@Nullable RpcException error) {
        return error != null
                && (error.code() == StatusCode.PERMISSION_DENIED
                        || error.code() == StatusCode.UNAUTHENTICATED
                        || error.text().equals(ErrorCode.AUTH_FAILED.text())
                        || error.text().equals(ErrorCode.USER_EMPTY.text()));
    }

    private void write(String line) {
        room.release();
        try {
            file.write(line);
            broken = false;
        } catch (IOException e) {
            dropped.increment();
            if (!broken) {
                broken = true;
                LOG.atError().addKeyValue("error", e.toString()).log("the audit log cannot be written");
            }
        }
    }

    @Override
    public void close() {
        writer.close();
        try {
            file.close();
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("error", e.toString()).log("the audit log cannot be closed");
        }
    }
}
