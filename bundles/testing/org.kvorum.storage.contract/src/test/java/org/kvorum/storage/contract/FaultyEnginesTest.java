// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.contract;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;

/** The contract rejects engines whose faults only a kill can show. */
@Tag("process")
@Tag("full")
final class FaultyEnginesTest {
    @TempDir
    private Path directory;

    /** This also shows the limit of the contract, because the engine never calls fsync. */
    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the test itself is run under other conditions
    void acceptsTheEngineWithoutAFault() throws Exception {
        new FileEngine().batchesSurviveAKillAtomically(directory);
    }

    @Test
    void rejectsABatchThatIsCommittedInTwoHalves() {
        rejects(new TwoHalves(), "each must be atomic");
    }

    @Test
    void rejectsABatchThatIsAcknowledgedBeforeItIsWritten() {
        rejects(new WriteBehind(), "no acknowledged batch may be lost");
    }

    @Test
    void rejectsReclaimingInPlace() {
        rejects(new ReclaimInPlace(), "no acknowledged batch may be lost");
    }

    @Test
    void reportsAFailureOfTheWritingProcess() {
        rejects(new Failing(), "the disk is full");
    }

    @SuppressWarnings("JUnitMethodInvoked") // the test itself is run under other conditions
    private void rejects(StorageEngineContract test, String message) {
        assertThatThrownBy(() -> test.batchesSurviveAKillAtomically(directory))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(message);
    }

    /** Keeps a writer in its unsafe state for nearly all of its time, so that a kill cannot miss all writers. */
    private static void pause() {
        LockSupport.parkNanos(100_000_000);
    }

    /** An engine and its contract. It is private, so JUnit does not run it. */
    private static class FileEngine extends StorageEngineContract implements StorageEngine {
        @Override
        protected StorageEngine engine() {
            return this;
        }

        @Override
        public String name() {
            return "file";
        }

        @Override
        public boolean durable() {
            return true;
        }

        @Override
        public Store open(StoreOptions options) {
            return new FileStore(options);
        }
    }

    private static final class TwoHalves extends FileEngine {
        @Override
        public Store open(StoreOptions options) {
            return new FileStore(options) {
                @Override
                public void write(WriteBatch batch) {
                    apply(batch.writes().subList(0, batch.size() / 2));
                    save();
                    pause();
                    super.write(batch);
                }
            };
        }
    }

    private static final class WriteBehind extends FileEngine {
        @Override
        public Store open(StoreOptions options) {
            return new FileStore(options) {
                @Override
                public void write(WriteBatch batch) {
                    apply(batch.writes());
                }
            };
        }
    }

    private static final class ReclaimInPlace extends FileEngine {
        @Override
        public Store open(StoreOptions options) {
            return new FileStore(options) {
                private int calls;

                // The second call follows the last batch that the contract waits for, and lasts until the kill.
                @Override
                public boolean reclaim() {
                    truncate();
                    calls++;
                    while (calls == 2) {
                        pause();
                    }
                    save();
                    return false;
                }
            };
        }
    }

    private static final class Failing extends FileEngine {
        @Override
        public Store open(StoreOptions options) {
            throw new StorageException("the disk is full");
        }
    }
}
