// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** The volumes of one pod, as directories with the modes and links that the kubelet gives them. */
final class Volumes {
    private final ApiClient api;
    private final Json pod;
    private final Path directory;
    private final Map<String, Map<String, String>> projected = new HashMap<>();

    Volumes(ApiClient api, Json pod, Path directory) {
        this.api = api;
        this.pod = pod;
        this.directory = directory;
    }

    /** Returns the directory of a volume, with its current content. */
    Path provide(String name) throws IOException, InterruptedException {
        var volume = pod.named("spec.volumes", name);
        if (volume.has("persistentVolumeClaim")) {
            var claim = api.get(
                    ApiClient.CORE + "/persistentvolumeclaims/" + volume.text("persistentVolumeClaim.claimName"));
            var bound = api.get("/api/v1/persistentvolumes/" + claim.text("spec.volumeName"));
            var root = create(Path.of(bound.text("spec.hostPath.path")), "rwxrwxr-x");
            Files.createDirectories(root.resolve("lost+found"));
            return root;
        }
        var root = create(directory.resolve(name), "rwxrwxrwx");
        if (volume.has("configMap")) {
            project(
                    name,
                    api.get(ApiClient.CORE + "/configmaps/" + volume.text("configMap.name"))
                            .map("data"));
        } else if (volume.has("secret")) {
            var files = api.get(ApiClient.CORE + "/secrets/" + volume.text("secret.secretName"))
                    .map("data");
            files.replaceAll((file, text) -> new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8));
            project(name, files);
        } else {
            assertThat(volume.has("emptyDir")).as("a known kind: %s", volume).isTrue();
        }
        return root;
    }

    /** Brings the changes of config maps to the pod. */
    void refresh() throws IOException, InterruptedException {
        for (var volume : pod.list("spec.volumes")) {
            if (volume.has("configMap")) {
                provide(volume.text("name"));
            }
        }
    }

    private static Path create(Path root, String mode) throws IOException {
        return Files.setPosixFilePermissions(Files.createDirectories(root), PosixFilePermissions.fromString(mode));
    }

    /** Each file is a link that never changes. It leads through the link {@code ..data}, which is replaced. */
    private void project(String name, Map<String, String> files) throws IOException {
        var before = projected.put(name, files);
        if (files.equals(before)) {
            return;
        }
        var root = directory.resolve(name);
        var version = Files.createTempDirectory(root, "..");
        for (var file : files.entrySet()) {
            Files.writeString(version.resolve(file.getKey()), file.getValue());
            if (before == null) {
                Files.createSymbolicLink(root.resolve(file.getKey()), Path.of("..data", file.getKey()));
            }
        }
        var link = Files.createSymbolicLink(root.resolve("..data_tmp"), version.getFileName());
        Files.move(link, root.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }
}
