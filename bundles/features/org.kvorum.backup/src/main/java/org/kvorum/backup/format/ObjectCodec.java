// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupException;
import org.kvorum.spi.backup.ObjectStore;

/** Compresses and encrypts objects, and reverses that. */
final class ObjectCodec {
    /** The fastest usual level: a higher one takes twice the processor time and saves a few percent. */
    private static final int LEVEL = 1;

    /** An object chooses the size of its window, which is native memory. 8 MiB is enough up to level 19. */
    private static final int WINDOW_LOG_MAX = 23;

    private ObjectCodec() {}

    /** Writes the packed content to a stream, and leaves that open. */
    static void pack(ObjectStore.Content plain, EncryptionKeys keys, OutputStream out) throws IOException {
        OutputStream kept = new FilterOutputStream(out) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
            }

            @Override
            public void close() {}
        };
        try (var packed = new ZstdOutputStreamNoFinalizer(keys.encrypts() ? keys.encrypt(kept) : kept, LEVEL)) {
            plain.writeTo(packed.setChecksum(true));
        }
    }

    /** Reads the content of an object. Distinguishes a corrupt object from a target that fails. */
    static final class Unpacker implements Closeable {
        private final String object;
        private final Source source;
        private final EncryptionKeys keys;
        private @Nullable InputStream plain;

        /** Takes over the stream; {@code progress} gets the number of its bytes that each step has read. */
        Unpacker(String object, InputStream stored, EncryptionKeys keys, LongConsumer progress) {
            this.object = object;
            this.source = new Source(stored, progress);
            this.keys = keys;
        }

        /** Fills the beginning of the array. */
        void read(byte[] target, int length) throws IOException {
            if (readUpTo(target, length) < length) {
                throw new CorruptObjectException(object, "is truncated", null);
            }
        }

        /** Reads the end, where the checksums of zstd and age are. */
        void finish() throws IOException {
            if (readUpTo(new byte[1], 1) != 0) {
                throw new CorruptObjectException(object, "is longer than its name indicates", null);
            }
        }

        private int readUpTo(byte[] target, int length) throws IOException {
            try {
                if (plain == null) {
                    plain = new ZstdInputStreamNoFinalizer(
                                    ObjectNames.isEncrypted(object) ? keys.decrypt(source, object) : source)
                            .setLongMax(WINDOW_LOG_MAX);
                }
                return plain.readNBytes(target, 0, length);
            } catch (BackupException | UnreadableObjectException e) {
                throw e;
            } catch (IOException | RuntimeException e) {
                if (source.failed) {
                    throw e;
                }
                throw new CorruptObjectException(object, "is corrupt or truncated (" + e.getMessage() + ")", e);
            }
        }

        @Override
        public void close() throws IOException {
            (plain == null ? source : plain).close();
        }
    }

    private static final class Source extends FilterInputStream {
        private final LongConsumer progress;
        private boolean failed;

        Source(InputStream stored, LongConsumer progress) {
            super(stored);
            this.progress = progress;
        }

        /**
         * Fills the array unless the object ends: the age library treats a short read of its header as the end of the
         * stream.
         */
        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            failed = true;
            int count = in.readNBytes(target, offset, length);
            progress.accept(count);
            failed = false;
            return count == 0 && length > 0 ? -1 : count;
        }
    }
}
