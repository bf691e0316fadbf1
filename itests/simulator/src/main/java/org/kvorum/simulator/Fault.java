// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

/** The kinds of faults. */
public enum Fault {
    /** Messages are lost. */
    LOSS,
    /** Messages are duplicated. */
    DUPLICATION,
    /** Messages are reordered. */
    REORDERING,
    /** Messages are sometimes delayed. */
    DELAY,
    /** Members are disconnected in both directions. */
    PARTITION,
    /** Messages pass in one direction only. */
    ONE_WAY_PARTITION,
    /** The process is killed; the disk keeps what was written. */
    KILL,
    /** The power fails, possibly between any two steps of the disk; unsynced data is lost or torn. */
    POWER,
    /** The power of all members fails at once. */
    BLACKOUT,
    /** The power fails just before a sync of the log or of the database. */
    POWER_AT_SYNC,
    /** The process is killed just before a sync and starts again at once; then the power fails at an early sync. */
    KILL_AT_SYNC,
    /** One member, or all, are stopped in an orderly way and started again. */
    RESTART,
    /** The process is paused for a while. */
    PAUSE,
    /** One loop stands still, while the others continue. */
    STALLED_LOOP,
    /** Each task of one loop takes a while. */
    SLOW_LOOP,
    /** Some tasks of any loop take up to 0.3 s. */
    LONG_TASKS,
    /** The disk is slow. */
    SLOW_DISK,
    /** The disk does not respond for a while. */
    STALLED_DISK,
    /** The disk is full. */
    FULL_DISK,
    /** Steps of the disk fail. The data of a failed sync stays in the page cache, but is never written. */
    IO_ERROR,
    /** While a member is down, a bit of a file flips, or a block becomes zeros or a copy of another block. */
    WRONG_BYTES,
    /** While a member is down, a file is cut short, deleted, or replaced by an older copy. */
    WRONG_FILE,
    /** A page of the database is corrupt while the member runs. */
    WRONG_PAGE,
    /** All files of a member are lost, also again during its repair. Only with {@code --auto-repair}. */
    EMPTY_DISK,
    /**
     * A majority starts without its volumes, and gets them back later, also while it runs. Only with
     * {@code --auto-repair}.
     */
    MISPLACED_DISKS,
    /** A member gets back the volume that it lost earlier, also during its repair. Only with {@code --auto-repair}. */
    RETURNED_VOLUME,
    /** Two members run with each other's volumes for a while. Only with {@code --auto-repair}. */
    SWAPPED_VOLUMES,
    /** A member of another cluster starts at the address of a stopped one. Only with {@code --auto-repair}. */
    REUSED_ADDRESS,
    /** The wall clock jumps. */
    CLOCK_JUMP,
    /** Leadership is transferred. */
    LEADER_TRANSFER,
    /** Members are added and removed. */
    MEMBERSHIP,
    /** The cluster shrinks to one voter, and grows from there. */
    RESIZE,
    /** A client reads a backup, or all keys, slowly. */
    LONG_READER,
    /** More entries are proposed at once than fit into a message. */
    BURST,
    /** A member moves its data to the other storage engine. */
    ENGINE_SWITCH,
    /** One sync fails. Sometimes the power fails at an early sync of the next process. */
    FAILED_SYNC,
    /** The page cache is dropped, and with it the data of failed syncs. */
    EVICTION,
    /**
     * A member is down while the members change. It is killed anywhere within the write that catches up, and restarts
     * in a partition.
     */
    CUT_CATCH_UP
}
