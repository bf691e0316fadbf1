// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.backup.contract.BackupTargetContract;
import org.kvorum.backup.s3.S3Target;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.spi.backup.BackupTarget;

/** The contract, for the built bundle with its SDK. */
@Tag("full")
final class S3TargetTest extends BackupTargetContract {
    @SuppressWarnings("NullAway.Init")
    private static S3Server server;

    private final String test = UUID.randomUUID().toString();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        System.setProperty("aws.accessKeyId", S3Server.KEY_ID);
        System.setProperty("aws.secretAccessKey", S3Server.SECRET);
        server = new S3Server(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    protected BackupTarget target() {
        return new S3Target();
    }

    @Override
    protected String url(String name) {
        return server.url(test + "/" + name);
    }

    @Override
    protected String unreachableUrl() {
        return "s3://backups?endpoint=http://127.0.0.1:" + FreePorts.of(1)[0];
    }

    @Test
    void aMissingBucketIsNeitherEmptyNorAMissingObject() {
        try (var store = open("s3://other/p?endpoint=" + server.endpoint())) {
            assertThatThrownBy(() -> store.list("f", "", 1))
                    .hasMessageContainingAll("cannot list s3://other/p/f", "NoSuchBucket");
            assertThatThrownBy(() -> store.get("f/o"))
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining("NoSuchBucket");
        }
    }
}
