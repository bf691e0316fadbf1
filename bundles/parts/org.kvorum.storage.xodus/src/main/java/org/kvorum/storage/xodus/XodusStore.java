// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.xodus;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.OutOfDiskSpaceException;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.StoreConfig;
import jetbrains.exodus.env.Transaction;
import jetbrains.exodus.env.TransactionFinishedException;
import jetbrains.exodus.io.Block;
import jetbrains.exodus.io.DataReader;
import jetbrains.exodus.io.DataWriter;
import jetbrains.exodus.log.AbstractBlockListener;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.ScrubResult;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreDirectory;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * An open Xodus environment, with one store for each bucket. Reads and writes use only its public API. That API cannot
 * bypass the cache or clean a given file, so the scrub and the management of space use {@link EnvironmentImpl}.
 */
final class XodusStore implements Store {
    /** Tries store keys in their nodes, while B-trees would read each compared key from another place of the log. */
    private static final StoreConfig TREES = StoreConfig.WITHOUT_DUPLICATES_WITH_PREFIXING;

    /** The suffix of a bucket's second store, for the pieces of large values. */
    private static final String PIECES = "/pieces";

    private final EnvironmentImpl environment;
    private final CompletableFuture<Void> garbageCounted;

    /** Replaced as a whole when a bucket is created. */
    private volatile Map<Bucket, Tree> trees;

    /** {@code null} unless {@link #reclaim} is running. */
    private @Nullable Cleaning cleaning;

    XodusStore(EnvironmentImpl environment) {
        this.environment = environment;
        this.garbageCounted = Cleaning.whenCounted(environment);
        if (environment.getEnvironmentConfig().getLogDurableWrite()) {
            syncDirectoryForNewFiles();
        }
        trees = environment.computeInReadonlyTransaction(transaction -> {
            var names = environment.getAllStoreNames(transaction);
            return names.stream()
                    .filter(name -> !name.endsWith(PIECES))
                    .collect(Collectors.toUnmodifiableMap(Bucket::new, name -> {
                        var pieces = names.contains(name + PIECES) ? open(name + PIECES, transaction) : null;
                        return new Tree(open(name, transaction), pieces);
                    }));
        });
    }

    @Override
    public void write(WriteBatch batch) {
        try {
            var known = trees;
            var transaction = environment.beginExclusiveTransaction();
            try {
                var opened = new HashMap<>(known);
                for (var write : batch.writes()) {
                    write(opened, write, transaction);
                }
                if (!opened.equals(known)) {
                    // publish before the commit: a view of this batch must have all its trees
                    trees = Map.copyOf(opened);
                }
                transaction.commit();
            } finally {
                if (!transaction.isFinished()) {
                    trees = known;
                    transaction.abort();
                }
            }
        } catch (RuntimeException e) {
            throw failure("write to", e);
        }
    }

    @Override
    public StoreView view() {
        try {
            var transaction = environment.beginReadonlyTransaction();
            // read the trees after starting the transaction: those newer than the view are empty in it
            return new XodusView(this, trees, transaction);
        } catch (RuntimeException e) {
            throw failure("read", e);
        }
    }

    /**
     * Xodus reads only through its cache, so the cache is emptied at the start of a bucket. Any page in it later on has
     * been read from the files, or written, since then.
     */
    @Override
    public ScrubResult scrub(Bucket bucket, Bytes from, long bytesMax) {
        try (var view = view()) {
            if (from.isEmpty() && trees.containsKey(bucket)) {
                emptyCache();
                checkLastPage();
            }
            return ScrubResult.byReading(view, bucket, from, bytesMax);
        } catch (ExodusException e) {
            throw failure("read", e);
        }
    }

    /** Compares the last page of the log, which always stays in memory, with the file. */
    private void checkLastPage() {
        var log = environment.getLog();
        var tip = log.getTip();
        int length = (int) (tip.highAddress - tip.pageAddress);
        var written = log.getHighPage(tip.pageAddress);
        if (length == 0 || written == null) {
            // The page is empty, or the background cleaner has just filled it.
            return;
        }
        var stored = new byte[length];
        if (log.readBytes(stored, tip.pageAddress) < length || !Arrays.equals(stored, 0, length, written, 0, length)) {
            throw new CorruptStoreException(
                    "the end of the last file in " + environment.getLocation() + " has changed since it was written");
        }
    }

    @Override
    public OptionalLong recordCount(Bucket bucket) {
        var tree = trees.get(bucket);
        try {
            return OptionalLong.of(tree == null ? 0 : environment.computeInReadonlyTransaction(tree.records()::count));
        } catch (RuntimeException e) {
            throw failure("read", e);
        }
    }

    @Override
    public long diskBytes() {
        return environment.getLog().getDiskUsage();
    }

    @Override
    public boolean reclaim() {
        try {
            var running = cleaning == null ? new Cleaning(environment, garbageCounted.isDone()) : cleaning;
            cleaning = running;
            if (running.step()) {
                return true;
            }
            stopReclaiming();
            return false;
        } catch (RuntimeException e) {
            stopReclaiming();
            throw failure("clean up", e);
        }
    }

    /** Ends reclaiming and resumes the background cleaner; a later call starts with the first file again. */
    private void stopReclaiming() {
        cleaning = null;
        environment.resumeGC();
    }

    @Override
    public void close() {
        try {
            environment.close();
        } catch (RuntimeException e) {
            throw failure("close", e);
        }
    }

    private void write(Map<Bucket, Tree> opened, WriteBatch.Write write, Transaction transaction) {
        var name = write.bucket().name();
        var value = write.value();
        var tree = opened.get(write.bucket());
        if (value == null) {
            if (tree != null) {
                tree.delete(transaction, write.key());
            }
            return;
        }
        if (tree == null) {
            tree = new Tree(open(name, transaction), null);
            opened.put(write.bucket(), tree);
        }
        if (tree.pieces() == null && Tree.isLarge(value)) {
            tree = new Tree(tree.records(), open(name + PIECES, transaction));
            opened.put(write.bucket(), tree);
        }
        tree.put(transaction, write.key(), value);
    }

    /** Opens the store; creates it if it is missing and the transaction may write. */
    private jetbrains.exodus.env.Store open(String name, Transaction transaction) {
        return environment.openStore(name, TREES, transaction);
    }

    private void emptyCache() {
        var log = environment.getLog();
        for (long file : log.getAllFileAddresses()) {
            log.clearFileFromLogCache(file, 0);
        }
    }

    /** Xodus does that only until its first file is full. A power failure could otherwise lose a synced file. */
    private void syncDirectoryForNewFiles() {
        var directory = Path.of(environment.getLocation());
        environment.getLog().addBlockListener(new AbstractBlockListener() {
            @Override
            public void blockCreated(Block block, DataReader reader, DataWriter writer) {
                try {
                    StoreDirectory.sync(directory);
                } catch (IOException e) {
                    throw new ExodusException(e);
                }
            }
        });
    }

    /**
     * Returns whether Xodus has read something invalid. It follows the addresses, types and lengths in its files
     * without checking them, so that can cause nearly any exception. Not so a failure of the disk, or a closed view.
     */
    static boolean isCorruption(RuntimeException failure, Path directory) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException
                    || cause instanceof OutOfDiskSpaceException
                    || cause instanceof InterruptedException
                    || cause instanceof TransactionFinishedException) {
                return false;
            }
        }
        return isAccessible(directory);
    }

    /** Xodus takes a file that it cannot access for a missing or empty one. */
    private static boolean isAccessible(Path directory) {
        try (var files = Files.list(directory)) {
            return Files.isWritable(directory)
                    && files.allMatch(file -> Files.isReadable(file) || Files.notExists(file));
        } catch (IOException | UncheckedIOException e) {
            return Files.notExists(directory);
        }
    }

    /** Also empties the cache, so that a second read comes from the files. */
    StorageException failure(String what, RuntimeException cause) {
        emptyCache();
        if (cause instanceof CorruptStoreException corruption) {
            return corruption;
        }
        if (environment.isOpen() && isCorruption(cause, Path.of(environment.getLocation()))) {
            return new CorruptStoreException(
                    "cannot " + what + " the store in " + environment.getLocation() + " (" + cause + ")", cause);
        }
        var reason = cause instanceof ExodusException && cause.getCause() != null ? cause.getCause() : cause;
        return new StorageException(
                "cannot " + what + " the store in " + environment.getLocation() + " (" + reason
                        + "): check that its disk works and has free space, then restart the member",
                cause);
    }
}
