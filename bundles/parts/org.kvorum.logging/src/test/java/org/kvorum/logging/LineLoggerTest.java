// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.text.Json;
import org.slf4j.Logger;
import org.slf4j.MDC;
import org.slf4j.helpers.BasicMarkerFactory;

class LineLoggerTest {
    private static final Instant NOON = Instant.parse("2026-02-03T12:00:00.000123456Z");
    private static final String HEAD = "\"ts\":\"2026-02-03T12:00:00.000123Z\",\"caller\":\"server/Applier.java\",";

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    private Logger logger(String name, LogLevel level, LineFormat format) {
        return new LineLogger(name, new LineLog(level, format, List.of(LogOutput.of(bytes)), () -> NOON));
    }

    private Logger logger(LogLevel level) {
        return logger("org.kvorum.server.Applier", level, LineFormat.JSON);
    }

    private String written() {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aLineIsOneJsonObjectWithItsFieldsInOrder() {
        logger(LogLevel.INFO)
                .atInfo()
                .addKeyValue("count", 3)
                .addKeyValue("took", Duration.ofNanos(891_519))
                .addKeyValue("urls", List.of("a", "b"))
                .addKeyValue("ok", true)
                .addKeyValue("nothing", (Object) null)
                .addKeyValue("ratio", Double.NaN)
                .addKeyValue("file", Path.of("member", "wal"))
                .addKeyValue("more", Map.of("k", 1L))
                .log("applied");

        assertThat(written())
                .isEqualTo(
                        "{\"level\":\"info\"," + HEAD + "\"msg\":\"applied\",\"count\":3,\"took\":\"891.519µs\","
                                + "\"urls\":[\"a\",\"b\"],\"ok\":true,\"nothing\":null,\"ratio\":\"NaN\",\"file\":\"member/wal\",\"more\":{\"k\":1}}\n");
    }

    @Test
    void theDiagnosticContextAddsFields() {
        MDC.put("replay-of", "db");
        try {
            logger(LogLevel.INFO).info("added a user");
        } finally {
            MDC.clear();
        }

        assertThat(written()).endsWith("\"msg\":\"added a user\",\"replay-of\":\"db\"}\n");
    }

    @Test
    void specialCharactersAreEscaped() {
        logger(LogLevel.INFO).info("a \"b\"\n\t\\\r\u0001é");

        assertThat(written()).endsWith("\"msg\":\"a \\\"b\\\"\\n\\t\\\\\\r\\u0001é\"}\n");
    }

    @Test
    void stackTracesAreOnlyForErrorsAndDebugging() {
        logger(LogLevel.INFO).atWarn().setCause(new IOException("gone")).log("retrying");
        assertThat(written()).endsWith("\"msg\":\"retrying\",\"error\":\"gone\"}\n");
        bytes.reset();

        logger(LogLevel.INFO)
                .atError()
                .addKeyValue("error", "mine")
                .setCause(new IOException("gone"))
                .log("failed");
        assertThat(written())
                .contains("\"error\":\"mine\",\"stacktrace\":\"java.io.IOException: gone\\n\\tat ")
                .containsOnlyOnce("\"error\":");
        bytes.reset();

        logger(LogLevel.DEBUG).debug("try {}", 2, new IOException("gone"));
        assertThat(written()).contains("\"msg\":\"try 2\"").contains("\"stacktrace\"");
    }

    @Test
    void theFatalMarkerNamesTheLevel() {
        logger(LogLevel.INFO)
                .atError()
                .addMarker(new BasicMarkerFactory().getMarker("fatal"))
                .log("the end");

        assertThat(written()).startsWith("{\"level\":\"fatal\",");
    }

    @Test
    void pluginsLogLikeBuiltInBundlesAndTheLongestOverrideWins() {
        var loggers = new LineLoggers(new LineLog(LogLevel.INFO, LineFormat.JSON, List.of(), () -> NOON));
        var plugin = loggers.getLogger("com.example.job.Nightly");
        assertThat(plugin.isInfoEnabled()).isTrue();
        assertThat(plugin.isDebugEnabled()).isFalse();

        loggers.accept("warn,com.example.job=debug,com.example=error,io=info");

        assertThat(plugin.isDebugEnabled()).isTrue();
        assertThat(loggers.getLogger("com.example.jobs.Other").isWarnEnabled()).isFalse();
        assertThat(loggers.getLogger("io.netty.Thing").isInfoEnabled()).isTrue();
        assertThat(loggers.getLogger("org.kvorum.A").isInfoEnabled()).isFalse();
    }

    /** At the level debug, HttpClient logs the headers and bodies of all requests to S3. */
    @ParameterizedTest
    @ValueSource(strings = {"io.netty.Thing", "org.apache.hc.client5.http.wire", "org.xbill.DNS.Lookup"})
    void librariesLogOnlyWarningsAndErrors(String name) {
        var logger = logger(name, LogLevel.DEBUG, LineFormat.JSON);

        assertThat(logger.isInfoEnabled()).isFalse();
        assertThat(logger.isWarnEnabled()).isTrue();
        assertThat(logger(LogLevel.DEBUG).isDebugEnabled()).isTrue();
        assertThat(logger(LogLevel.INFO).isDebugEnabled()).isFalse();
        assertThat(logger(LogLevel.FATAL).isErrorEnabled()).isFalse();
    }

    @Test
    void aConsoleLineIsSeparatedByTabs() {
        var logger = logger("org.kvorum.server.Applier", LogLevel.INFO, LineFormat.CONSOLE);
        logger.atWarn().addKeyValue("a", 1).log("slow");
        logger.info("plain");

        assertThat(written()).isEqualTo("""
                        2026-02-03T12:00:00.000123Z\tWARN\tserver/Applier.java\tslow\t{"a":1}
                        2026-02-03T12:00:00.000123Z\tINFO\tserver/Applier.java\tplain
                        """);
    }

    @Test
    void repeatedMessagesAreSampled() {
        var logger = logger(LogLevel.INFO);
        for (int i = 0; i < 1000; i++) {
            logger.info("again");
        }

        assertThat(written().lines()).hasSize(109);
    }

    @Test
    void oneBrokenOutputDoesNotSilenceTheOthers() {
        var broken = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("full");
            }
        };
        new LineLogger(
                        "a.b.C",
                        new LineLog(
                                LogLevel.INFO,
                                LineFormat.JSON,
                                List.of(LogOutput.of(broken), LogOutput.of(bytes)),
                                () -> NOON))
                .warn("x");

        assertThat(written()).contains("\"caller\":\"b/C.java\"");
    }

    static Stream<Arguments> errors() {
        return Stream.of(
                Arguments.of(new CompletionException(new SocketException("Connection reset")), "Connection reset"),
                Arguments.of(new IOException("recvAddress(..) failed with error(-32): Broken pipe"), "Broken pipe"),
                Arguments.of(new ClosedChannelException(), "the connection or file is closed"),
                Arguments.of(new TimeoutException(), "timeout"),
                Arguments.of(new UncheckedIOException(new AccessDeniedException("/data")), "/data: permission denied"),
                Arguments.of(new UnknownHostException("m1"), "unknown host: m1"),
                Arguments.of(new NullPointerException(), "java.lang.NullPointerException"));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void errorsNameOnlyTheExceptionsOfBugs(Throwable error, String logged) {
        logger(LogLevel.INFO).atWarn().addKeyValue("error", error).log("failed");

        assertThat(written()).endsWith("\"error\":\"" + logged + "\"}\n");
    }

    @Test
    void theProviderKeepsTheHandlersOfAnApplication() {
        var root = java.util.logging.Logger.getLogger("");
        var handlers = root.getHandlers();

        new LineLogProvider().initialize();

        assertThat(root.getHandlers()).containsExactly(handlers).noneMatch(JulHandler.class::isInstance);
    }

    @Test
    void warningsOfTheJdkAreLogged() {
        var handler =
                new JulHandler(new LineLog(LogLevel.INFO, LineFormat.JSON, List.of(LogOutput.of(bytes)), () -> NOON));
        var warning = new LogRecord(Level.WARNING, "slow {0}");
        warning.setLoggerName("com.example.internal.Server");
        warning.setParameters(new Object[] {"peer"});
        handler.publish(warning);
        handler.publish(new LogRecord(Level.INFO, "chatter"));

        assertThat(written().lines())
                .singleElement()
                .asString()
                .contains("\"level\":\"warn\"", "\"caller\":\"internal/Server.java\"", "\"msg\":\"slow peer\"");
    }

    @ParameterizedTest
    @CsvSource({
        "a.b.C,b/C.java",
        "a.b.C$D,b/C.java",
        "C,C.java",
        "b.C,b/C.java",
        "org.kvorum.rpc.call.Gate,call/Gate.java"
    })
    void theCallerIsShort(String name, String caller) {
        assertThat(LineLogger.callerOf(name)).isEqualTo(caller);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1970-01-01T00:00:00.000000Z",
                "1999-12-31T23:59:59.999999Z",
                "2000-02-29T01:02:03.000001Z",
                "2024-03-01T00:00:00.100000Z",
                "2100-02-28T09:10:11.012345Z"
            })
    void formatsTimes(String time) {
        var instant = Instant.parse(time);
        var text = new StringBuilder();
        Timestamp.append(text, instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1_000);

        assertThat(text).hasToString(time);
    }

    @ParameterizedTest
    @CsvSource({
        "PT0S,0s",
        "PT0.0000015S,1.5µs",
        "PT0.1S,100ms",
        "PT1M30S,1m30s",
        "PT2H,2h0m0s",
        "PT1.5S,1.5s",
        "PT-1S,-1s"
    })
    void durationsAreShort(String duration, String text) {
        assertThat(Json.encode(Duration.parse(duration))).isEqualTo('"' + text + '"');
    }

    @Test
    void aLineWithTheIdOfAMemberAlsoHasItsName() {
        var log = new LineLog(LogLevel.INFO, LineFormat.JSON, List.of(LogOutput.of(bytes)), () -> NOON);
        new LineLoggers(log).accept("a1", "m1");

        new LineLogger("org.kvorum.A", log)
                .atInfo()
                .addKeyValue("peer-id", "a1")
                .addKeyValue("to", "a1")
                .addKeyValue("key", "a1")
                .addKeyValue("leader-id", "b2")
                .log("sent");

        assertThat(written()).endsWith("\"leader-id\":\"b2\",\"peer-name\":\"m1\",\"to-name\":\"m1\"}\n");
    }

    @Test
    void aRepeatedWarningIsWrittenOnceAndThenCounted() {
        var timers = new ArrayList<Runnable>();
        var logger = new LineLogger(
                "org.kvorum.A",
                new LineLog(LogLevel.INFO, LineFormat.JSON, List.of(LogOutput.of(bytes)), () -> NOON, timers::add));
        for (int i = 1; i <= 4; i++) {
            for (var host : List.of("10.0.0.1", "10.0.0.2")) {
                logger.atWarn()
                        .addKeyValue("remote-addr", host + ":" + i)
                        .addKeyValue("rtt", Duration.ofMillis(i))
                        .log("rejected");
            }
        }
        assertThat(written().lines()).hasSize(2).allMatch(line -> line.endsWith(":1\",\"rtt\":\"1ms\"}"));

        timers.forEach(Runnable::run);

        assertThat(written().lines().skip(2))
                .hasSize(2)
                .allMatch(line -> line.endsWith("\"rtt\":\"4ms\",\"repeated\":3}"));
    }

    @Test
    void aWarningAfterARecoveryIsNotARepetitionAndAFatalLineIsTheLast() {
        var logger = logger(LogLevel.INFO);
        for (int i = 0; i < 2; i++) {
            logger.info("active");
            logger.warn("inactive");
            logger.warn("inactive");
        }
        logger.error(new BasicMarkerFactory().getMarker("fatal"), "stopped");

        assertThat(written().lines().map(line -> line.replaceAll(".*\"msg\":|[\"}]", "")))
                .containsExactly(
                        "active",
                        "inactive",
                        "inactive,repeated:1",
                        "active",
                        "inactive",
                        "inactive,repeated:1",
                        "stopped");
    }
}
