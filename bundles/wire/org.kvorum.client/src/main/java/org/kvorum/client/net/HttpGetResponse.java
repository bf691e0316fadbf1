// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;

/**
 * The response to an HTTP request.
 *
 * @param body its content
 * @param date the server's clock at the time of the response, rounded down to a second; empty without the header
 *     {@code Date}
 * @param certificateEnd when the first of the server's certificates expires; empty without TLS
 */
public record HttpGetResponse(String body, Optional<Instant> date, Optional<Instant> certificateEnd) {
    private static final String DATE = "date:";

    /** Returns a page of which only the content is known. */
    public static HttpGetResponse of(String body) {
        return new HttpGetResponse(body, Optional.empty(), Optional.empty());
    }

    /** Returns the time in the header {@code Date}; empty if it is missing or malformed. */
    static Optional<Instant> dateIn(String head) {
        try {
            return head.lines()
                    .filter(line -> line.regionMatches(true, 0, DATE, 0, DATE.length()))
                    .findFirst()
                    .map(line -> line.substring(DATE.length()).strip())
                    .map(text -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
        } catch (DateTimeParseException malformed) {
            return Optional.empty();
        }
    }

    /** Returns when the first of the certificates of the other side expires; empty without TLS. */
    static Optional<Instant> certificateEndOf(Socket socket) throws IOException {
        if (!(socket instanceof SSLSocket secure)) {
            return Optional.empty();
        }
        return Stream.of(secure.getSession().getPeerCertificates())
                .map(certificate ->
                        ((X509Certificate) certificate).getNotAfter().toInstant())
                .min(Comparator.naturalOrder());
    }
}
