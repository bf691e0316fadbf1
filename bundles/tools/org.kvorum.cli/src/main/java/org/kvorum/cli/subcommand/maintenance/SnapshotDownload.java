// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.maintenance;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kvorum.admin.GoStatus;
import org.kvorum.admin.ResponseQueue;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.TerminalProgress;
import org.kvorum.proto.etcdserverpb.SnapshotRequest;
import org.kvorum.proto.etcdserverpb.SnapshotResponse;
import org.kvorum.text.HumanSize;
import org.kvorum.text.PortableFiles;

/** Downloads the database of one server into a file, which appears only when it is complete and synced to disk. */
public final class SnapshotDownload {
    private static final String CALLER = "maintenance/SnapshotDownload.java";
    private static final int SECTOR_BYTES = 512;
    private static final int CHECKSUM_BYTES = 32;

    private final Invocation call;
    private final String file;
    private final String part;
    private String version = "";

    public SnapshotDownload(Invocation call, String file) {
        this.call = call;
        this.file = file;
        this.part = file + ".part";
    }

    /** Downloads the database of the only endpoint, and returns the version of the server. */
    String run() {
        List<String> endpoints = call.client().endpoints();
        if (endpoints.size() != 1) {
            throw failure("a snapshot requires exactly one endpoint, not " + endpoints.size());
        }
        return from(endpoints.get(0));
    }

    /** Downloads the database of an endpoint, and returns the version of the server. */
    public String from(String endpoint) {
        try {
            download(endpoint);
        } catch (IOException failure) {
            throw failure("cannot write " + part + ": " + failure.getMessage());
        } catch (KvorumException refusal) {
            throw failure(GoStatus.told(refusal));
        } finally {
            discard();
        }
        return version;
    }

    private void download(String endpoint) throws IOException {
        long start = call.nanoTime();
        var options =
                EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING);
        try (FileChannel target = create(options)) {
            info("", "created temporary db file", "path", part);
            long size;
            try (var blobs = open(endpoint)) {
                info("client", "opened snapshot stream; downloading");
                info("", "fetching snapshot", "endpoint", endpoint);
                size = copy(blobs, target);
            }
            info("client", "completed snapshot read; closing");
            if (size % SECTOR_BYTES != CHECKSUM_BYTES) {
                throw failure("the snapshot is incomplete: no checksum after its " + size + " bytes");
            }
            target.force(true);
            info(
                    "",
                    "fetched snapshot",
                    "endpoint",
                    endpoint,
                    "size",
                    HumanSize.of(size),
                    "took",
                    call.elapsed(start),
                    "etcd-version",
                    version);
        }
        PortableFiles.rename(Path.of(part), Path.of(file));
        info("", "saved", "path", file);
    }

    private FileChannel create(Set<StandardOpenOption> options) throws IOException {
        try {
            return FileChannel.open(Path.of(part), options, PortableFiles.privateFile(Path.of(part)));
        } catch (NoSuchFileException missing) {
            throw failure("cannot create " + part + ": no such directory");
        } catch (AccessDeniedException denied) {
            throw failure("cannot create " + part + ": permission denied");
        }
    }

    /** The default of {@code --command-timeout} does not apply: a large database takes longer. */
    private ResponseQueue<SnapshotResponse> open(String endpoint) {
        Duration time = call.values().isGiven("command-timeout") ? call.client().timeout() : BlockingClient.PATIENT;
        return call.client().stream(
                Optional.of(endpoint),
                time,
                ApiMethod.SNAPSHOT,
                SnapshotResponse.parser(),
                SnapshotRequest.getDefaultInstance());
    }

    private long copy(ResponseQueue<SnapshotResponse> blobs, FileChannel target) throws IOException {
        long size = 0;
        var next = blobs.next();
        long total = next.map(first -> first.getBlob().size() + first.getRemainingBytes())
                .orElse(0L);
        try (var bar = TerminalProgress.ofBytes(call, total)) {
            for (; next.isPresent(); next = blobs.next()) {
                version =
                        next.get().getVersion().isEmpty() ? version : next.get().getVersion();
                for (ByteBuffer buffer = next.get().getBlob().asReadOnlyByteBuffer(); buffer.hasRemaining(); ) {
                    size += target.write(buffer);
                }
                // The checksum comes in addition to the total.
                bar.show(Math.min(size, total));
            }
        }
        return size;
    }

    private void info(String logger, String message, Object... fields) {
        call.log().line("info", logger, CALLER, message, fields);
    }

    private void discard() {
        try {
            Files.deleteIfExists(Path.of(part));
        } catch (IOException failure) {
            call.log()
                    .line(
                            "error",
                            "",
                            CALLER,
                            "cannot delete the incomplete file",
                            "error",
                            String.valueOf(failure.getMessage()));
        }
    }

    private static CommandFailure failure(String text) {
        return new CommandFailure(CommandFailure.INTERRUPTED, text);
    }
}
