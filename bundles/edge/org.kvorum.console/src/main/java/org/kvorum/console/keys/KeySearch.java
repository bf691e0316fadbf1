// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.console.request.Base64Text;
import org.kvorum.console.request.ConsoleException;
import org.kvorum.console.request.Query;
import org.kvorum.text.Json;

/**
 * One page of a search for keys by a part of their name. It compares the names in the index, and ends after some
 * milliseconds of work. Not thread-safe.
 */
public final class KeySearch implements Predicate<Bytes> {
    static final int MATCHES_MAX = 100;
    static final int KEYS_MAX = 100_000;
    static final int KEY_BYTES_MAX = 4 << 20;

    /** The time of a comparison grows with the length of the text. */
    private static final int TEXT_BYTES_MAX = 256;

    private final byte[] text;

    /** Set if the text has letters beyond ASCII, whose cases differ in more than one bit. */
    private final @Nullable Pattern letters;

    private final List<Bytes> matches = new ArrayList<>();
    private int examined;
    private long examinedBytes;
    private @Nullable Bytes next;

    KeySearch(Bytes text) {
        var decoded = text.toStringUtf8();
        this.letters = decoded.length() < text.length() && Bytes.utf8(decoded).equals(text)
                ? Pattern.compile(decoded, Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE)
                : null;
        this.text = text.toByteArray();
        for (int i = 0; i < this.text.length; i++) {
            this.text[i] = lower(this.text[i]);
        }
    }

    /** Searches the keys with {@code prefix} for {@code text}, from the key {@code after} on. */
    public static CompletableFuture<Json> page(KvorumMember member, Query query) {
        var text = query.bytes("text");
        if (TEXT_BYTES_MAX < text.length()) {
            throw new ConsoleException(
                    ConsoleException.BAD_REQUEST, "The search text is limited to " + TEXT_BYTES_MAX + " bytes.");
        }
        var keys = VisibleKeys.of(member, query, query.bytes("prefix"));
        var rest = keys.from(query.bytes("after"));
        return keys.read(member, query, store -> {
            var search = new KeySearch(text);
            rest.visit(store, search);
            var entries = new ArrayList<Object>();
            search.matches.forEach(key -> KeyBrowser.leaf(store, key).ifPresent(entries::add));
            var page = new Json()
                    .put("entries", entries)
                    .put("examined", search.examined)
                    .put("partly", keys.partly());
            search.next().ifPresent(key -> page.put("next", Base64Text.encode(key)));
            return page;
        });
    }

    /** Examines a key. Returns {@code false} instead if the page has ended. */
    @Override
    public boolean test(Bytes key) {
        if (MATCHES_MAX <= matches.size() || KEYS_MAX <= examined || KEY_BYTES_MAX <= examinedBytes) {
            next = key;
            return false;
        }
        examined++;
        examinedBytes += key.length();
        if (isIn(key)) {
            matches.add(key);
        }
        return true;
    }

    List<Bytes> matches() {
        return List.copyOf(matches);
    }

    /** Returns the first key that was not examined. */
    Optional<Bytes> next() {
        return Optional.ofNullable(next);
    }

    private boolean isIn(Bytes key) {
        if (letters != null) {
            return letters.matcher(key.toStringUtf8()).find();
        }
        for (int start = 0; start + text.length <= key.length(); start++) {
            int equal = 0;
            while (equal < text.length && lower(key.at(start + equal)) == text[equal]) {
                equal++;
            }
            if (equal == text.length) {
                return true;
            }
        }
        return false;
    }

    private static byte lower(byte letter) {
        return 'A' <= letter && letter <= 'Z' ? (byte) (letter - 'A' + 'a') : letter;
    }
}
