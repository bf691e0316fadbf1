// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.Locale;
import java.util.regex.Pattern;
import org.kvorum.text.Url;

/**
 * Checks what all URLs of {@code --backup-to} have in common; the rest is up to their targets. The URL appears in logs
 * and in the process list, so it must not contain a secret.
 */
final class BackupUrl {
    /** A password may have slashes, so any {@code @} counts, except in the path of a directory. */
    private static final Pattern SECRET = Pattern.compile(
            "(?is)(?!file:///).*(@|%40).*|.*[?&][^=&]*(secret|passw|token|access.?key|signature)[^=&]*=.*");

    private static final Pattern FORM = Pattern.compile("(?s)[a-z][a-z0-9+.-]*://.+");

    private BackupUrl() {}

    /** Rejects a URL with credentials; the message does not repeat it. */
    static void refuseSecrets(String url) {
        Validation.require(
                !SECRET.matcher(url).matches(),
                "--backup-to must not contain credentials, because it is logged; for S3, set AWS_ACCESS_KEY_ID and"
                        + " AWS_SECRET_ACCESS_KEY");
    }

    /** Rejects a private key in place of a public one; the message does not repeat it. */
    static void refusePrivateKeys(String recipients) {
        Validation.require(
                !recipients.toUpperCase(Locale.ROOT).contains("AGE-SECRET-KEY"),
                "--backup-recipients requires public keys (age1...), but contains a private key;"
                        + " 'age-keygen -y' prints its public key");
    }

    static void check(String url) {
        if (!url.isEmpty()) {
            refuseSecrets(url);
            Validation.require(
                    FORM.matcher(url).matches(),
                    "--backup-to must be a URL, such as file:///mnt/backup or s3://bucket/prefix");
            var _ = Url.parse(url);
        }
    }
}
