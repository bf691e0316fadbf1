// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.wal;

import java.nio.file.Path;

/**
 * The directories and the settings of a WAL.
 *
 * @param walDirectory the segments
 * @param snapDirectory the {@code .snap} files
 * @param segmentBytes the size at which a new segment starts, also preallocated; etcd's is 64,000,000
 * @param walsMax how many unlocked segments a purge keeps, 0 for all
 * @param snapshotsMax how many {@code .snap} files a purge keeps, 0 for all
 * @param fsync whether writes are forced to disk; {@code false} only with {@code --unsafe-no-fsync}
 */
public record WalOptions(
        Path walDirectory, Path snapDirectory, long segmentBytes, int walsMax, int snapshotsMax, boolean fsync) {}
