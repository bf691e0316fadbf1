// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.BackupRepository.Progress;
import org.kvorum.api.backup.BackupRepository.Proof;
import org.kvorum.api.backup.Moment;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.DamagedObjectException;
import org.kvorum.backup.format.Images;

/** Proves the newest part of a timeline by a restore; see {@link BackupRepository#verify}. */
record Verification(Repository.Means means, Contents contents, Scratch scratch, Progress progress) {
    /**
     * Restores the latest moment, and the last image also from the one before it.
     *
     * @throws DamagedObjectException if an object is the reason for a failed proof
     */
    Proof run() throws IOException {
        var route = new Planner(List.of(contents), false).route(new Moment.Latest());
        var image = route.image();
        long index = image.at().index();
        Proof proof;
        scratch.requireRoom(means.room(route));
        try (var replay = new Replay(means, route, scratch.file(), progress)) {
            replay.openImage();
            replay.applyLog(Long.MAX_VALUE);
            proof = new Proof(
                    contents.name().id(), image.describe(), image.name().hash(), replay.entries(), replay.position());
        }
        var before = contents.newest(older -> older.at().index() < index)
                .map(older -> Route.from(contents, older, route.moment(), end -> index <= end.index()))
                .filter(found -> index <= found.end().index());
        if (before.isEmpty()) {
            return proof;
        }
        try (var replay = new Replay(means, before.get(), scratch.file(), progress)) {
            replay.openImage();
            replay.applyLog(index);
            var differs = replay.difference(image);
            if (differs.isPresent()) {
                throw new BackupException(
                        "the image " + before.get().image().object() + " and the log after it lead to " + differs.get()
                                + "; one of the two members that made the images had wrong data");
            }
            return new Proof(
                    proof.timeline(), proof.image(), proof.hash(), proof.entries() + replay.entries(), proof.end());
        }
    }

    /** Reads all objects of the timeline, and checks their digests. */
    void readAll() throws IOException {
        long total = contents.describe().sizeBytes();
        var done = new AtomicLong();
        for (var image : contents.usable()) {
            Images.read(
                    means.catalog(),
                    image,
                    means.keys(),
                    (piece, position) -> {},
                    count -> progress.report("checksums", done.addAndGet(count), total));
        }
        for (var chunk : contents.chunks()) {
            progress.report(
                    "checksums", done.addAndGet(Chunk.fetch(means.catalog(), contents.name(), chunk).length), total);
        }
    }
}
