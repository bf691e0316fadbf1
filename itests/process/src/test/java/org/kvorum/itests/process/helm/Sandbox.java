// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a pod, as a container runtime does. The process gets exactly the arguments, variables and mounts of the pod, its
 * user without capabilities, a read-only root with the layout of the image, and a network interface of its own.
 */
final class Sandbox {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    private final ApiClient api;
    private final Json pod;
    private final Json container;
    private final Path directory;
    private final String address;
    private final List<String> command = new ArrayList<>();

    Sandbox(ApiClient api, Json pod, Path directory, String address) {
        this.api = api;
        this.pod = pod;
        this.directory = directory;
        this.address = address;
        assertThat(pod.list("spec.initContainers")).isEmpty();
        assertThat(pod.list("spec.containers")).hasSize(1);
        container = pod.list("spec.containers").get(0);
        assertThat(container.has("command") || container.has("lifecycle"))
                .as("a script")
                .isFalse();
    }

    /** Starts the container, once. Its first process is the only child of the returned one. */
    Process start(Volumes volumes, Path log) throws IOException, InterruptedException {
        add("nsenter", "--net=" + connect(), "bwrap", "--unshare-user", "--unshare-pid", "--as-pid-1");
        add("--unshare-uts", "--hostname", pod.text("spec.hostname"), "--cap-drop", "ALL");
        add("--uid", pod.text("spec.securityContext.runAsUser"), "--gid", pod.text("spec.securityContext.runAsGroup"));
        addImage();
        addResolver();
        for (var mount : container.list("volumeMounts")) {
            add(mount.text("readOnly").equals("true") ? "--ro-bind" : "--bind");
            add(volumes.provide(mount.text("name")).toString(), mount.text("mountPath"));
        }
        var variables = variables();
        variables.forEach((name, value) -> add("--setenv", name, value));
        add("--remount-ro", "/", "--chdir", "/var/lib/kvorum", "/usr/local/bin/kvorum-entrypoint");
        container.list("args").forEach(argument -> add(expand(argument.text(), variables)));
        return Programs.start(log, command);
    }

    /** Creates a network namespace at the bridge, and returns its file. */
    private Path connect() throws IOException, InterruptedException {
        var namespace = Files.createFile(directory.resolve("network"));
        Programs.run("sh", "-ec", """
                unshare --net="$1" true
                ip link add name "$2" master "$3" up type veth peer name eth0 netns "$1"
                nsenter --net="$1" sh -ec "ip link set lo up; ip address add $2/24 dev eth0; ip link set eth0 up"
                """, "sh", namespace.toString(), address, ControlPlane.BRIDGE);
        return namespace;
    }

    /** Takes the address of the pod out of the network. */
    void disconnect() throws IOException, InterruptedException {
        Programs.run("ip", "link", "delete", "dev", address);
    }

    /** The shell and Java are those of this machine. The JDKs of Debian have their settings in /etc. */
    private void addImage() {
        var java = System.getenv().getOrDefault("KVORUM_JAVA_HOME", System.getProperty("java.home"));
        var settings = "/etc/" + Path.of(java).getFileName().toString().replaceFirst("(?<=openjdk)-.*", "");
        for (var path : List.of("/usr", "/bin", "/lib", "/lib64", java, settings)) {
            add("--ro-bind-try", path, path);
        }
        add("--proc", "/proc", "--dev", "/dev", "--ro-bind", Programs.DISTRIBUTION.toString(), "/opt/kvorum");
        add(
                "--ro-bind",
                Programs.ROOT.resolve("distro/image/root/usr/local/bin").toString(),
                "/usr/local/bin");
        add("--clearenv", "--setenv", "PATH", "/usr/local/bin:/usr/bin:/bin", "--setenv", "KVORUM_JAVA_HOME", java);
    }

    private void addResolver() throws IOException {
        var domain = ApiClient.NAMESPACE + ".svc.cluster.local";
        var host = pod.text("spec.hostname");
        addFile(
                "hosts",
                "127.0.0.1 localhost\n%s %s.%s.%s %s\n"
                        .formatted(address, host, pod.text("spec.subdomain"), domain, host));
        addFile("nsswitch.conf", "hosts: files dns\n");
        addFile("resolv.conf", """
                nameserver %s
                search %s svc.cluster.local cluster.local
                options ndots:5
                """.formatted(ControlPlane.GATEWAY, domain));
    }

    private void addFile(String name, String text) throws IOException {
        add("--ro-bind", Files.writeString(directory.resolve(name), text).toString(), "/etc/" + name);
    }

    private Map<String, String> variables() throws IOException, InterruptedException {
        var variables = new LinkedHashMap<String, String>();
        for (var variable : container.list("env")) {
            var source = variable.at("valueFrom");
            String value;
            if (source.has("fieldRef")) {
                value = pod.text(source.text("fieldRef.fieldPath"));
            } else if (source.has("configMapKeyRef")) {
                value = api.get(ApiClient.CORE + "/configmaps/" + source.text("configMapKeyRef.name"))
                        .text("data." + source.text("configMapKeyRef.key"));
            } else {
                value = expand(variable.text("value"), variables);
            }
            variables.put(variable.text("name"), value);
        }
        return variables;
    }

    private static String expand(String text, Map<String, String> variables) {
        return REFERENCE
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(variables.getOrDefault(match.group(1), match.group())));
    }

    private void add(String... words) {
        command.addAll(List.of(words));
    }

    /** Runs a probe of the container, such as {@code readinessProbe}, and returns whether it succeeds. */
    boolean passes(String name) throws IOException, InterruptedException {
        var probe = container.at(name);
        int seconds = Integer.parseInt(probe.text("timeoutSeconds"));
        if (probe.has("httpGet")) {
            var url = "http://" + address + ":" + port(probe.text("httpGet.port")) + probe.text("httpGet.path");
            return Programs.call(List.of("curl", "-sf", "--noproxy", "*", "-m", "" + seconds, url))
                            .status()
                    == 0;
        }
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port(probe.text("tcpSocket.port"))), seconds * 1000);
            return true;
        } catch (ConnectException | SocketTimeoutException closed) {
            return false;
        }
    }

    private int port(String name) {
        return Integer.parseInt(container.named("ports", name).text("containerPort"));
    }
}
