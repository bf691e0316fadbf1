// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.function.Function;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Converts values of the application to bytes and back, for example with a JSON library. Must be thread-safe. Its
 * exceptions reach the caller of the method that uses it.
 *
 * @param <T> the type of the values
 */
@ConsumerType
public interface Codec<T> {
    /** Returns the bytes to store. */
    Bytes encode(T value);

    /** Returns the value of stored bytes. */
    T decode(Bytes bytes);

    /** Returns a codec for values that are stored as UTF-8 text. */
    static <T> Codec<T> text(Function<? super T, String> format, Function<String, ? extends T> parse) {
        return new Codec<>() {
            @Override
            public Bytes encode(T value) {
                return Bytes.utf8(format.apply(value));
            }

            @Override
            public T decode(Bytes bytes) {
                return parse.apply(bytes.toStringUtf8());
            }
        };
    }
}
