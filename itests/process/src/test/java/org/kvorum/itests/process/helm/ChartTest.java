// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Checks what the chart renders. {@link PodsCommand} runs it. */
@Needs(Program.HELM)
final class ChartTest {
    private static final String BACKUP = "backup.target=s3://b/p,backup.recipients={age1a,age1b},"
            + "backup.identitySecretName=key,backup.credentialsSecretName=s3,backup.verifyInterval=24h,"
            + "backup.retention.log=72h,backup.retention.age=0s,backup.retention.count=5,backup.restoreIfEmpty=true,"
            + "serviceAccount.create=true,serviceAccount.annotations.role=arn";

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
        assertThat(render("replicaCount=3")).contains("image: \"kvorum:" + version.group(1) + "\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicaCount=0",
                "replicas=3",
                "replaceIfEmpty=no",
                "image.digest=latest",
                "pdb.minAvailable=most",
                "antiAffinity=hard",
                "fullnameOverride=1a",
                "nameOverride=a.B",
                "podSecurityContext.enabled=no",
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
        "serviceAccount.annotations.role=arn, needs serviceAccount.create",
        "'persistence.enabled=false,replicaCount=2', lose their quorum permanently",
        "pdb.maxUnavailable=2, eviction of 2 of 3 members",
        "pdb.maxUnavailable=34%, eviction of 2 of 3 members",
        "'pdb.minAvailable=2,replicaCount=5', eviction of 3 of 5 members",
        "pdb.minAvailable=7, requires 7 of 3 members",
        "securityContext.fsGroup=7, set podSecurityContext.fsGroup",
        "'pdb.minAvailable=2,pdb.maxUnavailable=1', set only one"
    })
    void valuesThatCannotWorkAreRefused(String values, String reason) throws Exception {
        var result = Programs.call(List.of("helm", "template", Programs.CHART, "--set", values));
        assertThat(result.status()).isNotZero();
        assertThat(result.output()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image.registry=r.example,image.tag=v1 | image: "r.example/kvorum:v1"
            image.registry=r.example,global.imageRegistry=g.example,image.tag=v1 | image: "g.example/kvorum:v1"
            image.tag=v1,image.digest=sha256:0a | image: "kvorum@sha256:0a"
            global.imagePullSecrets={g},image.pullSecrets[0].name=i | imagePullSecrets: - name: "g" - name: "i"
            nameOverride=db | serviceName: a-db-members
            nameOverride=db | matchLabels: app.kubernetes.io/name: "db"
            fullnameOverride=db,replicaCount=1 | members: "db-0=http://db-0.db-members.default.svc.cluster.local:2380"
            fullnameOverride=db,monitoring.podMonitor=true | replacement: "kvorum/default/db"
            persistence.size=1Gi | storage: 1Gi
            persistence.storageClass=ssd,global.defaultStorageClass=g | storageClassName: "ssd"
            persistence.storageClass=- | storageClassName: ""
            global.defaultStorageClass=g | storageClassName: "g"
            persistence.labels.a=b,persistence.annotations.c=d | name: data labels: a: b annotations: c: d
            persistence.enabled=false | - name: data emptyDir: {}
            affinity.nodeAffinity.a=b | affinity: nodeAffinity: a: b podAntiAffinity: preferred
            affinity.podAntiAffinity.a=b | affinity: podAntiAffinity: a: b containers:
            securityContext.runAsUser=7 | readOnlyRootFilesystem: true runAsUser: 7
            securityContext.enabled=true | drop: - ALL readOnlyRootFilesystem: true
            securityContext.enabled=false | securityContext: {} terminationMessagePolicy
            containerSecurityContext.enabled=false | securityContext: {} terminationMessagePolicy
            containerSecurityContext.readOnlyRootFilesystem=false | - ALL readOnlyRootFilesystem: false
            podSecurityContext.enabled=true | securityContext: fsGroup: 65534
            podSecurityContext.enabled=false | securityContext: {} affinity
            persistence.storageClass=ssd,global.storageClass=g | storageClassName: "g"
            fullnameOverride=no | kind: StatefulSet metadata: name: "no"
            image.tag=20260101 | image: "kvorum:20260101"
            commonLabels.release=of-{{ .Release.Name }} | release: of-a spec: automountServiceAccountToken
            pdb.create=true | maxUnavailable: 1
            pdb.maxUnavailable=0 | maxUnavailable: 0
            pdb.minAvailable=51% | minAvailable: 51%
            pdb.maxUnavailable=2,replicaCount=5 | maxUnavailable: 2
            networkPolicy.enabled=true | - ports: [{port: 2379}, {port: 2380}] from: - podSelector: {"matchLabels"
            networkPolicy.allowExternal=true | - ports: [{port: 2379}] # Metrics
            networkPolicy.enabled=true | [{port: 2379}] from: - podSelector: {matchLabels: {"a-kvorum-client"
            """)
    void customaryValuesHaveTheirEffect(String values, String expected) throws Exception {
        assertThat(render(values)).containsIgnoringWhitespaces(expected);
    }

    @ParameterizedTest
    @CsvSource({"replicaCount=3, false", "replaceIfEmpty=true, true", "persistence.enabled=false, true"})
    void aPersistentVolumeIsGivenUpOnlyOnRequest(String values, boolean replaces) throws Exception {
        assertThat(render(values).contains("- --replace-if-empty\n")).isEqualTo(replaces);
    }

    @Test
    void optionalObjectsCanBeLeftOut() throws Exception {
        assertThat(render("pdb.create=false,networkPolicy.enabled=false,persistence.enabled=false"))
                .doesNotContain("PodDisruptionBudget", "NetworkPolicy", "volumeClaimTemplates");
    }

    @Test
    void commonMetadataIsOnEveryObjectAndPodAndNowhereElse() throws Exception {
        var all = render("commonLabels.team=red,commonAnnotations.owner=blue,tls.peer.issuerRef.name=ca,"
                + "monitoring.podMonitor=true,monitoring.alerts=true,monitoring.dashboard=true," + BACKUP);
        for (var object : all.substring(all.indexOf("# Source")).split("\n---\n", -1)) {
            var indents = object.contains("kind: StatefulSet") ? List.of(4, 8) : List.of(4);
            for (var entry : List.of("team: red", "owner: blue")) {
                assertThat(object.lines().filter(line -> line.contains(entry)).map(line -> line.indexOf(entry)))
                        .as(object)
                        .containsExactlyElementsOf(indents);
            }
        }
    }

    @Test
    void theReadmeListsEveryValueWithItsDefault(@TempDir Path chart) throws Exception {
        // Helm is the YAML parser.
        for (var file : List.of("Chart.yaml", "values.yaml")) {
            Files.copy(Path.of(Programs.CHART, file), chart.resolve(file));
        }
        Files.writeString(Files.createDirectory(chart.resolve("templates")).resolve("a.yaml"), "{{ toJson .Values }}");
        var output = Programs.run("helm", "template", chart.toString());
        var defaults = new TreeMap<String, String>();
        flatten("", JsonParser.parseString(output.substring(output.indexOf('{'))), defaults);
        // Helm may drop a null.
        defaults.putIfAbsent("backup.retention.count", "null");
        var listed = Pattern.compile("(?m)^\\| `(\\S+)` \\| `(\\S+)` \\| \\S")
                .matcher(Files.readString(Path.of(Programs.CHART, "README.md")))
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
        assertThat(listed).containsExactlyInAnyOrderEntriesOf(defaults);
    }

    private static void flatten(String path, JsonElement value, Map<String, String> leaves) {
        if (value instanceof JsonObject object && !object.isEmpty()) {
            object.asMap().forEach((name, field) -> flatten(path + "." + name, field, leaves));
        } else {
            leaves.put(path.substring(1), value.toString());
        }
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
        assertThat(render("replicaCount=3")).doesNotContain("backup", "restore", "serviceAccountName", "envFrom");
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
}
