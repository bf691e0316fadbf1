// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.kvorum.api.assembly.InstalledPlugins;
import org.kvorum.api.member.StorageState;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Shows the runtime, the bundles, the plugins and the storage engines of a member. */
public final class PlatformView {
    /** The property in which Kvorum's launcher names the jars for operators, with slashes between them. */
    private static final String PLATFORM_JARS = "kvorum.platform";

    private PlatformView() {}

    /** Returns all of it. May wait for the framework. */
    public static JsonObject of(BundleContext context, List<InstalledPlugins.Plugin> plugins, StorageState storage) {
        var platformJars = Stream.ofNullable(context.getProperty(PLATFORM_JARS))
                .flatMap(names -> Stream.of(names.split("/", -1)))
                .toList();
        var bundles = new JsonArray();
        for (var bundle : context.getBundles()) {
            bundles.add(bundle(bundle, kind(bundle, plugins, platformJars)));
        }
        var files = new JsonArray();
        plugins.forEach(plugin -> files.add(plugin(plugin)));
        var framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID);
        var platform = new JsonObject();
        platform.addProperty("java", Runtime.version().toString());
        platform.addProperty("framework", framework.getSymbolicName() + " " + framework.getVersion());
        platform.add("bundles", bundles);
        platform.add("plugins", files);
        platform.add("storage", storage(storage));
        return platform;
    }

    private static String kind(Bundle bundle, List<InstalledPlugins.Plugin> plugins, List<String> platformJars) {
        var id = OptionalLong.of(bundle.getBundleId());
        if (plugins.stream().anyMatch(plugin -> plugin.bundleId().equals(id))) {
            return "plugin";
        }
        if (!String.valueOf(bundle.getSymbolicName()).startsWith("org.kvorum.")) {
            return "library";
        }
        return platformJars.contains(bundle.getLocation().replaceFirst(".*[/:]", "")) ? "platform" : "member";
    }

    private static JsonObject bundle(Bundle bundle, String kind) {
        var headers = bundle.getHeaders();
        var shown = new JsonObject();
        shown.addProperty("id", bundle.getBundleId());
        shown.addProperty("name", String.valueOf(bundle.getSymbolicName()));
        shown.addProperty("version", bundle.getVersion().toString());
        shown.addProperty("state", state(bundle.getState()));
        shown.addProperty("kind", kind);
        shown.addProperty("description", Objects.requireNonNullElse(headers.get(Constants.BUNDLE_DESCRIPTION), ""));
        // A fragment is never active.
        shown.addProperty("fragment", headers.get(Constants.FRAGMENT_HOST) != null);
        return shown;
    }

    private static String state(int state) {
        return switch (state) {
            case Bundle.INSTALLED -> "installed";
            case Bundle.RESOLVED -> "resolved";
            case Bundle.STARTING -> "starting";
            case Bundle.ACTIVE -> "active";
            case Bundle.STOPPING -> "stopping";
            default -> "uninstalled";
        };
    }

    private static JsonObject plugin(InstalledPlugins.Plugin plugin) {
        var shown = new JsonObject();
        shown.addProperty("file", plugin.file());
        shown.addProperty("state", plugin.state().word());
        if (plugin.state() == InstalledPlugins.State.FAILED || plugin.state() == InstalledPlugins.State.OUTDATED) {
            shown.addProperty("problem", plugin.detail());
        }
        return shown;
    }

    static JsonObject storage(StorageState storage) {
        var engines = new JsonArray();
        storage.engines().forEach(engines::add);
        var shown = new JsonObject();
        shown.addProperty("engine", storage.engine());
        shown.add("engines", engines);
        shown.addProperty("durable", storage.durable());
        shown.addProperty("diskBytes", storage.diskBytes());
        shown.addProperty("sizeBytes", storage.sizeBytes());
        shown.addProperty("sizeInUseBytes", storage.sizeInUseBytes());
        storage.progress().ifPresent(running -> {
            var progress = new JsonObject();
            progress.addProperty("target", running.target());
            progress.addProperty("recordsCopied", running.recordsCopied());
            progress.addProperty("fraction", running.fraction());
            shown.add("progress", progress);
        });
        return shown;
    }
}
