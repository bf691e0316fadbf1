// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kvorum.api.assembly.PartMissingException;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.extension.RequiredExtension;
import org.kvorum.api.member.MemberFactory;
import org.kvorum.api.member.StartedMember;
import org.kvorum.api.offline.OfflineMaintenance;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.storage.StorageEngines;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.server.offline.Maintenance;
import org.kvorum.server.offline.Offline;
import org.kvorum.server.start.MemberParts;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.auth.TokenProvider;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.storage.StorageEngine;

/** Starts members without OSGi. */
public final class StandaloneMemberFactory implements MemberFactory {
    /** Called by the service loader. */
    public StandaloneMemberFactory() {}

    @Override
    public StartedMember start(MemberSettings settings, PartSource source, Consumer<Throwable> failure) {
        StorageEngines engines = () -> source.parts(StorageEngine.class);
        var engine = named("storage engine", Setting.STORAGE_ENGINE, settings, engines.all(), StorageEngine::name);
        var parts = MemberParts.of(source, engine, engines, source.part(Metrics.class), () -> null);
        Discovery discovery = request -> named(
                        "discovery mode",
                        Setting.DISCOVERY_MODE,
                        settings,
                        source.parts(Discovery.class),
                        Discovery::mode)
                .discover(request);
        var missing = RequiredExtension.missing(settings, source.parts(MemberExtensionFactory.class));
        if (!missing.isEmpty()) {
            throw new PartMissingException(missing.get(0).user() + " needs the dependency "
                    + missing.get(0).bundle() + ", which is not on the class path or module path");
        }
        return MemberStart.begin(
                parts.with(parts.auths().with(() -> source.parts(TokenProvider.class))), settings, discovery, failure);
    }

    @Override
    public OfflineTools offline(PartSource source) {
        return new Offline(offlineParts(source));
    }

    @Override
    public OfflineMaintenance offlineMaintenance(PartSource source) {
        return new Maintenance(offlineParts(source));
    }

    private static MemberParts offlineParts(PartSource source) {
        StorageEngines engines = () -> source.parts(StorageEngine.class);
        var engine = named(
                "storage engine", Setting.STORAGE_ENGINE, MemberSettings.DEFAULTS, engines.all(), StorageEngine::name);
        return MemberParts.of(source, engine, engines, Metrics.none(), () -> null);
    }

    /** Returns the part that a setting selects by its name. */
    private static <T> T named(
            String kind, Setting<String> setting, MemberSettings settings, List<T> parts, Function<T, String> nameOf) {
        var name = settings.get(setting);
        for (var part : parts) {
            if (nameOf.apply(part).equals(name)) {
                return part;
            }
        }
        var found = parts.isEmpty()
                ? "none"
                : String.join(", ", parts.stream().map(nameOf).sorted().toList());
        throw new PartMissingException(
                "no " + kind + " named \"" + name + "\" is on the class path or module path (found: " + found
                        + "); add the jar that provides it, or set --" + setting.flag() + " to one that is available");
    }
}
