// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.codec;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;

/**
 * Encodes the append stream (msgappv2). An append that directly follows the previous one, in the same term, omits the
 * fields that the reader can derive:
 *
 * <pre>
 * 0x00                                                          the connection lives
 * 0x01 | count | (size | Entry) … | commit                      directly follows the previous append
 * 0x02 | size | Message                                         anything else
 * </pre>
 *
 * <p>The format is that of etcd's package {@code rafthttp}.
 */
final class AppendEncoder implements StreamEncoder {
    static final int HEARTBEAT = 0;
    static final int ENTRIES = 1;
    static final int WHOLE = 2;

    private final WireWriter scratch = new WireWriter(64);
    private long term;
    private long index;

    @Override
    public void encode(Message message, ByteBuf out) {
        if (!(message instanceof Message.Append append)) {
            throw new IllegalArgumentException("not an append: " + message);
        }
        if (append.previousIndex() == index && append.previousTerm() == term && append.term() == term) {
            out.writeByte(ENTRIES);
            writeEntries(append.entries(), out);
            out.writeLong(append.commit());
            index += append.entries().size();
        } else {
            out.writeByte(WHOLE);
            MessageEncoder.write(append, out);
            term = append.term();
            index = lastIndex(append);
        }
    }

    @Override
    public void heartbeat(ByteBuf out) {
        out.writeByte(HEARTBEAT);
    }

    static long lastIndex(Message.Append append) {
        var entries = append.entries();
        return entries.isEmpty() ? append.previousIndex() : entries.getLast().index();
    }

    /** Copies the data directly from the memory of the log to the buffer. */
    private void writeEntries(List<Entry> entries, ByteBuf out) {
        out.writeLong(entries.size());
        for (var entry : entries) {
            var data = entry.data();
            RaftCodec.writeEntryHead(scratch.clear(), entry);
            int size = scratch.length() + data.length();
            assert size == RaftCodec.entrySize(entry) : size;
            out.writeLong(size)
                    .writeBytes(scratch.backingArray(), 0, scratch.length())
                    .writeBytes(Backing.array(data), Backing.offset(data), data.length());
        }
    }
}
