// SPDX-License-Identifier: Apache-2.0
package example.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;

/** Stands for a database that all containers use: a file with one row, which is the token of the last writer. */
final class Database {
    private Database() {}

    /** As {@code UPDATE job SET token = :token WHERE token <= :token}. Returns whether the row was updated. */
    static boolean update(long token) {
        try (var file =
                new RandomAccessFile(Events.DIRECTORY.resolve("database").toFile(), "rw")) {
            file.getChannel().lock();
            var row = file.readLine();
            if (row != null && Long.parseLong(row) > token) {
                return false;
            }
            file.seek(0);
            file.write((token + "\n").getBytes());
            return true;
        } catch (IOException e) {
            Events.add("write failed: " + e);
            return false;
        }
    }
}
