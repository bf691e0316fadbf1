// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.kvorum.api.backup.Moment;
import org.kvorum.api.backup.Position;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.StoredImage;

/**
 * The objects that lead to a moment.
 *
 * @param chunks those after the image, in order; the moment is in the last one, or at its end
 */
record Route(Contents contents, StoredImage image, List<ChunkName> chunks, Moment moment) {
    /** Returns the route from an image to the first chunk whose end is far enough, or else as far as the log goes. */
    static Route from(Contents contents, StoredImage image, Moment moment, Predicate<Position> farEnough) {
        var chunks = new ArrayList<ChunkName>();
        var reached = image.at();
        for (var chunk : contents.chain(reached.index())) {
            if (farEnough.test(reached)) {
                break;
            }
            chunks.add(chunk);
            reached = chunk.end();
        }
        return new Route(contents, image, chunks, moment);
    }

    Position end() {
        return chunks.isEmpty() ? image.at() : chunks.get(chunks.size() - 1).end();
    }

    /** Returns whether the timeline has nothing after this route. */
    boolean isComplete() {
        return contents.end().orElseThrow().index() <= end().index();
    }

    long sizeBytes() {
        return image.sizeBytes()
                + chunks.stream().mapToLong(ChunkName::sizeBytes).sum();
    }

    /** Estimates the size of the database file at the end. */
    long plainBytes() {
        return image.name().plainBytes()
                + chunks.stream().mapToLong(ChunkName::plainBytes).sum();
    }
}
