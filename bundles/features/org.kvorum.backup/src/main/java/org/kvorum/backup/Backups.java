// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.member.StartException;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.backup.file.FileTarget;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.EncryptionKeys;
import org.kvorum.backup.read.Repository;
import org.kvorum.backup.write.BackupOptions;
import org.kvorum.backup.write.MemberBackup;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.backup.BackupTarget;

/** Opens backups, for writing and for reading. In OSGi, {@link BackupComponent} registers it. */
public class Backups implements BackupFactory {
    private final Set<Path> seenDirectories = ConcurrentHashMap.newKeySet();
    private final long snapshotLogBytes;

    /** Called by the service loader. */
    public Backups() {
        this(BackupOptions.SNAPSHOT_LOG_BYTES);
    }

    /** Creates a factory with another {@link BackupOptions#snapshotLogBytes}. */
    public Backups(long snapshotLogBytes) {
        this.snapshotLogBytes = snapshotLogBytes;
    }

    @Override
    public String name() {
        return "backup";
    }

    @Override
    public boolean isEnabled(MemberSettings settings) {
        return !settings.get(Setting.BACKUP_TO).isEmpty();
    }

    @Override
    public boolean followsLog() {
        return true;
    }

    @Override
    public MemberExtension open(MemberSettings settings, PartSource parts, OfflineTools tools, Metrics metrics) {
        try {
            return new MemberBackup(settings, snapshotLogBytes, withTargets(parts), tools, metrics);
        } catch (BackupException e) {
            throw new StartException("cannot use --backup-to: " + e.getMessage(), e);
        }
    }

    @Override
    public BackupRepository read(String url, String identityFile, PartSource parts, OfflineTools tools)
            throws BackupException {
        var environment = parts.part(Environment.class);
        var keys = new EncryptionKeys(List.of(), identityFile, environment.disk());
        keys.check();
        return new Repository(
                new Repository.Means(new Catalog(url, withTargets(parts)), keys, environment, tools, false));
    }

    /** Returns the targets that are installed now. */
    List<BackupTarget> plugins(PartSource parts) {
        return parts.parts(BackupTarget.class);
    }

    private PartSource withTargets(PartSource others) {
        var files = new FileTarget(others.part(Environment.class).disk(), seenDirectories);
        return new PartSource() {
            @Override
            public <T> T part(Class<T> type) {
                return others.part(type);
            }

            @Override
            public <T> List<T> parts(Class<T> type) {
                return type == BackupTarget.class
                        ? Stream.concat(plugins(others).stream(), Stream.of(files))
                                .map(type::cast)
                                .toList()
                        : others.parts(type);
            }
        };
    }
}
