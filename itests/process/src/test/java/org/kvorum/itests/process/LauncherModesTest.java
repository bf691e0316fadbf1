// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShellClient;
import org.kvorum.tls.TestCertificates;

/** Tests the launcher and its platform, with one class loader for the built-in bundles and with one for each. */
class LauncherModesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final int[] ports = FreePorts.of(5);

    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void theServiceManagerTheShellAndTheConsoleWork(boolean isolated) throws Exception {
        assumeTrue(Epoll.isAvailable(), "the socket of a service manager needs Netty's native transport");
        var states = new LinkedBlockingQueue<String>();
        var socket = directory.resolve("notify").toString();
        var group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        new Bootstrap()
                .group(group)
                .channel(EpollDomainDatagramChannel.class)
                .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
                        states.add(packet.content().toString(StandardCharsets.UTF_8));
                    }
                })
                .bind(new DomainSocketAddress(socket))
                .sync();

        try (var member = KvorumProcess.start(
                        directory, Map.of("NOTIFY_SOCKET", socket), "--isolate-bundles=" + isolated, "--shell-socket");
                var shell = new ShellClient(member.dataDirectory())) {
            assertThat(states.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("READY=1");
            assertThat(shell.run("platform")).containsPattern("class loaders +" + (isolated ? "isolated" : "shared"));
            assertThat(shell.run("put k v ; get k | grep v")).isEqualTo("OK\nv\n");
            assertThat(shell.run("stop org.kvorum.lock ; platform")).containsPattern("org.kvorum.lock +stopped");
            assertThat(shell.run("start org.kvorum.lock")).isEqualTo("started org.kvorum.lock\n");
            assertThat(shell.run("update org.kvorum.lock ; refresh org.kvorum.lock"))
                    .endsWith("refreshed org.kvorum.lock\n");
            assertThat(shell.run("scr:list")).contains("org.kvorum.shell.ShellSessions", "State:ACTIVE");
            if (!isolated) {
                assertThat(shell.run("update org.kvorum.api newer.jar")).contains("Error: ", "--isolate-bundles");
            }
            for (var path : List.of("/console/", "/console/data/cluster")) {
                assertThat(status(member.clientUrls().get(0) + path)).as(path).isEqualTo(200);
            }

            assertThat(member.terminate()).isEqualTo(143);
            assertThat(states.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("STOPPING=1");
            assertThat(member.dataDirectory().resolve("member/kvorum/shell")).isEmptyDirectory();
            assertThat(member.log())
                    .allMatch(line -> JsonParser.parseString(line).isJsonObject())
                    .noneMatch(line -> line.contains("\"level\":\"error\"")
                            || line.contains("could not")
                            || line.contains("failed to"));
        } finally {
            group.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    @Tag("full")
    void theShellSocketSurvivesACrashAndItsDeletion() throws Exception {
        var data = directory.resolve("a");
        var flags = flags("a", 1, Map.of("shell-socket", "true", "auto-tls", "true"));
        flags.remove("initial-cluster");
        try (var process = new MemberProcess(directory, lines("--", flags))) {
            process.spawn();
            try (var shell = new ShellClient(data)) {
                shell.await("put k v", "OK\n"::equals);
            }
        }
        assertThat(data.resolve("member/kvorum/shell/socket")).exists();

        try (var process = new MemberProcess(directory, lines("--", flags))) {
            process.spawn();
            try (var shell = new ShellClient(data)) {
                shell.await("get k", "k\nv\n"::equals);
            }
            assertThat(Files.getPosixFilePermissions(data.resolve("member/kvorum/config")))
                    .hasSize(3);

            Files.delete(data.resolve("member/kvorum/shell/socket"));
            try (var shell = new ShellClient(data)) {
                assertThat(shell.run("get k")).isEqualTo("k\nv\n");
            }
        }
    }

    private static int status(String url) throws Exception {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    @Tag("full")
    void theShellRefusesAMemberWithACertificateOfAnUnknownAuthority() throws Exception {
        var own = TestCertificates.authority(directory, "ca").issue("member", "127.0.0.1");
        var secure = Map.of(
                "cert-file", own.certificateFile().toString(),
                "key-file", own.keyFile().toString());
        var conf = Files.createDirectory(directory.resolve("conf"));
        Files.write(conf.resolve("org.kvorum.member-b.cfg"), lines("", flags("b", 3, secure)));
        var first = flags("a", 1, secure);
        first.putAll(Map.of("config-dir", conf.toString(), "shell-socket", "true"));

        try (var process = new MemberProcess(directory, lines("--", first))) {
            process.spawn();
            try (var shell = new ShellClient(directory.resolve("a"))) {
                shell.run("kvorum.member=a");
                shell.await("status --cluster", shown -> shown.contains("unknown authority"));
            }
        }
    }

    /** The second member comes from a configuration file, so this also shows that these work. */
    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void theShellAsksOtherMembersWithTlsAndWithAuthentication(boolean isolated) throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var own = authority.issue("member", "127.0.0.1");
        var secure = Map.of(
                "cert-file", own.certificateFile().toString(),
                "key-file", own.keyFile().toString(),
                "trusted-ca-file", authority.file().toString());
        var conf = Files.createDirectory(directory.resolve("conf"));
        Files.write(conf.resolve("org.kvorum.member-b.cfg"), lines("", flags("b", 3, secure)));
        var first = flags("a", 1, secure);
        first.putAll(Map.of("config-dir", conf.toString(), "shell-socket", "true", "isolate-bundles", "" + isolated));

        try (var process = new MemberProcess(directory, lines("--", first))) {
            process.spawn();
            try (var shell = new ShellClient(directory.resolve("a"))) {
                shell.run("kvorum.member=a");
                shell.await("endpoint health --cluster --json", LauncherModesTest::bothAreHealthy);
                assertThat(shell.run("status --cluster"))
                        .contains(":" + ports[3])
                        .doesNotContain("Error");

                assertThat(shell.run("user add root:secret ; auth enable")).endsWith("Authentication Enabled\n");
                shell.await("auth status --member b", shown -> shown.contains("true"));
                assertThat(shell.run("endpoint health --cluster --json")).matches(LauncherModesTest::bothAreHealthy);
            }
        }
    }

    private static boolean bothAreHealthy(String json) {
        return json.split("\"health\":true", -1).length == 3;
    }

    private Map<String, String> flags(String name, int port, Map<String, String> more) {
        var flags = new HashMap<>(more);
        flags.put("name", name);
        flags.put("data-dir", directory.resolve(name).toString());
        flags.put("listen-client-urls", "https://127.0.0.1:" + ports[port]);
        flags.put("advertise-client-urls", "https://127.0.0.1:" + ports[port]);
        flags.put("listen-peer-urls", "http://127.0.0.1:" + ports[port + 1]);
        flags.put("initial-advertise-peer-urls", "http://127.0.0.1:" + ports[port + 1]);
        flags.put("initial-cluster", "a=http://127.0.0.1:" + ports[2] + ",b=http://127.0.0.1:" + ports[4]);
        return flags;
    }

    private static List<String> lines(String before, Map<String, String> flags) {
        return flags.entrySet().stream()
                .map(flag -> before + flag.getKey() + "=" + flag.getValue())
                .toList();
    }
}
