// SPDX-License-Identifier: Apache-2.0

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.kubernetes.client.proto.Meta;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A step of the build: writes the names and types of the fields of Kubernetes' messages to the file that its argument
 * names, for kubernetes.js. They come from the descriptors in the Java client of Kubernetes.
 */
final class KubernetesDescriptors {
    private KubernetesDescriptors() {}

    public static void main(String[] arguments) throws Exception {
        var library = Meta.class.getProtectionDomain().getCodeSource().getLocation();
        var messages = new TreeMap<String, JsonObject>();
        try (var jar = new ZipFile(Path.of(library.toURI()).toFile())) {
            for (var entry : jar.stream().map(ZipEntry::getName).toList()) {
                if (entry.matches("io/kubernetes/client/proto/\\w+\\.class")) {
                    var outer = Class.forName(entry.replace(".class", "").replace('/', '.'));
                    var file = (FileDescriptor) outer.getMethod("getDescriptor").invoke(null);
                    file.getMessageTypes().forEach(message -> messages.put(name(message), fields(message)));
                }
            }
        }
        var all = new JsonObject();
        messages.forEach(all::add);
        Files.writeString(Path.of(arguments[0]), all.toString());
    }

    /** Returns the group, the version and the name, such as {@code apps.v1.Deployment}. */
    private static String name(Descriptor message) {
        return message.getFullName().replaceFirst(".*\\.(\\w+\\.\\w+\\.\\w+)$", "$1");
    }

    private static JsonObject fields(Descriptor message) {
        var fields = new JsonObject();
        for (var field : message.getFields()) {
            var described = new JsonArray();
            described.add(field.getName());
            described.add(type(field.isMapField() ? field.getMessageType().findFieldByName("value") : field));
            if (field.isRepeated()) {
                described.add(field.isMapField() ? "map" : "list");
            }
            fields.add(Integer.toString(field.getNumber()), described);
        }
        return fields;
    }

    private static String type(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.MESSAGE
                ? name(field.getMessageType())
                : field.getType().name().toLowerCase(Locale.ROOT);
    }
}
