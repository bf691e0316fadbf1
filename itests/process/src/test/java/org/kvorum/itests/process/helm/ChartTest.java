// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the chart renders, and runs {@link ChartLife}. */
final class ChartTest {
    private static final String HINT = "; .ci/run shows the packages of conda-forge";

    /** All processes end with the first one, and nothing outside sees their ports or mounts. */
    private static final List<String> ISOLATION =
            List.of("unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child");

    private static final int LOG_LINES = 25;

    private static final String BACKUP = "backup.target=s3://b/p,backup.recipients={age1a,age1b},"
            + "backup.identitySecretName=key,backup.credentialsSecretName=s3,backup.verifyInterval=24h,"
            + "backup.retention.log=72h,backup.retention.age=0s,backup.retention.count=5,backup.restoreIfEmpty=true,"
            + "serviceAccount.create=true,serviceAccount.annotations.role=arn";

    @BeforeAll
    static void requireHelm() throws Exception {
        assumeTrue(succeeds("command -v helm"), "needs Helm" + HINT);
    }

    private static boolean succeeds(String command) throws Exception {
        return Programs.call(List.of("sh", "-c", command)).status() == 0;
    }

    private static String render(String values) throws Exception {
        return Programs.run("helm", "template", "a", Programs.CHART, "--set", values);
    }

    @Test
    void theLinterFindsNothing() throws Exception {
        var all = "tls.client.issuerRef.name=ca,tls.peer.secretName=peer,antiAffinity=preferred,priorityClassName=high,"
                + "monitoring.podMonitor=true,monitoring.alerts=true,monitoring.dashboard=true,nodeSelector.disk=ssd,"
                + BACKUP;
        Programs.run("helm", "lint", "--strict", Programs.CHART);
        Programs.run("helm", "lint", "--strict", Programs.CHART, "--set", all);
    }

    @Test
    void theImageHasTheVersionOfTheBuild() throws Exception {
        var version = Pattern.compile("(?m)^  <version>(.*)</version>$")
                .matcher(Files.readString(Programs.ROOT.resolve("pom.xml")));
        assertThat(version.find()).isTrue();
        assertThat(render("replicas=3")).contains("image: \"kvorum:" + version.group(1) + "\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicas=0",
                "replicaCount=3",
                "antiAffinity=hard",
                "tls.peer.issuerRef.nme=ca",
                "backup.retention.age=30d",
                "backup.recipients={AGE-SECRET-KEY-1A}"
            })
    void wrongValuesAreRefused(String values) throws Exception {
        var result = Programs.call(List.of("helm", "template", Programs.CHART, "--set", values));
        assertThat(result.status()).isNotZero();
        assertThat(result.output()).contains("schema");
    }

    @ParameterizedTest
    @CsvSource({
        "backup.restoreIfEmpty=true, need backup.target",
        "'backup.target=s3://b,backup.recipients={age1a},backup.restoreIfEmpty=true', need backup.identitySecretName",
        "serviceAccount.annotations.role=arn, needs serviceAccount.create"
    })
    void valuesThatCannotWorkAreRefused(String values, String reason) throws Exception {
        var result = Programs.call(List.of("helm", "template", Programs.CHART, "--set", values));
        assertThat(result.status()).isNotZero();
        assertThat(result.output()).contains(reason);
    }

    @Test
    void theBackupGetsItsFlagsAndSecrets() throws Exception {
        assertThat(render(BACKUP))
                .contains(
                        "--backup-to=s3://b/p",
                        "--backup-recipients=age1a,age1b",
                        "--backup-identity-file=/etc/kvorum/backup/identity",
                        "--backup-verify-interval=24h",
                        "--backup-retention-log=72h",
                        "--backup-retention-age=0s",
                        "--backup-retention-count=5",
                        "--restore-if-empty=true",
                        "mountPath: /etc/kvorum/backup,",
                        "secretName: \"key\"",
                        "secretRef: {name: \"s3\"}",
                        "serviceAccountName: \"a-kvorum\"",
                        "role: arn");
        assertThat(render("replicas=3")).doesNotContain("backup", "restore", "serviceAccountName", "envFrom");
    }

    @Test
    void secretsNeedNoCertManager() throws Exception {
        assertThat(render("tls.client.secretName=one,tls.peer.secretName=two,tls.client.requireCertificate=false"))
                .contains("secretName: \"one\"", "secretName: \"two\"", "--peer-client-cert-auth")
                .doesNotContain("cert-manager.io", "--client-cert-auth", "--trusted-ca-file", "=http://a-");
    }

    @ParameterizedTest
    @CsvSource({"alerts, prometheus-alerts.yml", "dashboard, grafana-dashboard.json"})
    void monitoringIsThatOfTheDistribution(String value, String file) throws Exception {
        assertThat(render("monitoring." + value + "=true"))
                .containsIgnoringWhitespaces(Files.readString(Programs.ROOT.resolve("distro/monitoring/" + file)));
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void everyChangeEndsHealthy(@TempDir Path directory) throws Exception {
        assumeTrue(
                succeeds("for p in kube-apiserver kube-controller-manager kube-scheduler coredns bwrap; do"
                        + " command -v $p || exit 1; done"),
                "needs the servers of Kubernetes, CoreDNS and bubblewrap" + HINT);
        assumeTrue(
                succeeds(String.join(" ", ISOLATION) + " ip link add name a type bridge && command -v curl"),
                "needs Linux with user namespaces, and the programs ip and curl");
        var command = new ArrayList<>(ISOLATION);
        command.addAll(List.of(
                "env", "HOME=" + directory, System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1"));
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), ChartLife.class.getName(), directory.toString()));
        var life = Programs.start(directory.resolve("steps.txt"), command);
        try {
            int status = life.waitFor();
            System.out.println(Files.readString(directory.resolve("steps.txt")));
            assertThat(status).as(report(directory)).isZero();
        } finally {
            life.destroyForcibly().waitFor();
        }
    }

    /** Returns the steps, and the end of each log. */
    private static String report(Path directory) throws IOException {
        var report = new StringBuilder(Files.readString(directory.resolve("steps.txt")));
        try (var logs = Files.newDirectoryStream(directory, "*.log")) {
            for (var log : logs) {
                var lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
                report.append("\n== ").append(log.getFileName()).append('\n');
                report.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())));
            }
        }
        return report.toString();
    }
}
