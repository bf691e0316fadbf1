// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed form of {@code s3://BUCKET/PREFIX?endpoint=URL&region=NAME&path-style=BOOL}.
 *
 * @param prefix the beginning of all keys: empty, or with a {@code /} at its end
 * @param endpoint empty for that of AWS
 * @param region empty if the SDK must find it
 * @param pathStyle whether the bucket is in the path of requests, and not in the name of the host
 */
record S3Location(String bucket, String prefix, String endpoint, String region, boolean pathStyle) {
    private static final String FORM = "s3://BUCKET/PREFIX?endpoint=URL&region=NAME&path-style=BOOL";
    private static final Pattern URL = Pattern.compile("s3://([\\w.-]+)(?:/+([^?#]*?)/*)?(?:\\?([^#]*))?");
    private static final Pattern ENDPOINT = Pattern.compile("https?://[^/?#@\\s]+(/[^?#@\\s]*)?");
    private static final Set<String> OPTIONS = Set.of("endpoint", "region", "path-style");

    /** Other stores need some region for the signature, and accept this one. */
    private static final String ANY_REGION = "us-east-1";

    /**
     * Parses a URL; the usual variables fill in what it does not say.
     *
     * @throws IllegalArgumentException if it is wrong. The message does not repeat it, because it may have a secret
     */
    static S3Location parse(String url, Map<String, String> variables) {
        require(!url.contains("@"), "credentials belong in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        var match = URL.matcher(url);
        require(match.matches(), "only the bucket is required");
        var prefix = decoded(Objects.requireNonNullElse(match.group(2), ""));
        var options = options(Objects.requireNonNullElse(match.group(3), ""));
        var endpoint =
                first(options.get("endpoint"), variables.get("AWS_ENDPOINT_URL_S3"), variables.get("AWS_ENDPOINT_URL"));
        boolean aws = endpoint.isEmpty();
        require(aws || ENDPOINT.matcher(endpoint).matches(), "the endpoint must be http://HOST or https://HOST");
        var region = first(
                options.get("region"),
                variables.get("AWS_REGION"),
                variables.get("AWS_DEFAULT_REGION"),
                aws ? "" : ANY_REGION);
        var pathStyle = options.getOrDefault("path-style", String.valueOf(!aws));
        require(pathStyle.equals("true") || pathStyle.equals("false"), "path-style must be true or false");
        return new S3Location(
                match.group(1), prefix.isEmpty() ? "" : prefix + "/", endpoint, region, pathStyle.equals("true"));
    }

    private static Map<String, String> options(String query) {
        var options = new HashMap<String, String>();
        for (var option : query.isEmpty() ? new String[0] : query.split("&", -1)) {
            var parts = option.split("=", 2);
            require(parts.length == 2 && OPTIONS.contains(parts[0]), "there are no other options");
            options.put(parts[0], decoded(parts[1]));
        }
        return options;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String first(@Nullable String... values) {
        for (var value : values) {
            if (value != null && !value.isEmpty()) {
                return value;
            }
        }
        return "";
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException("expected " + FORM + "; " + otherwise);
        }
    }

    /** Returns the location of an object or a directory, for messages. */
    String describe(String name) {
        return "s3://" + bucket + "/" + prefix + name + (endpoint.isEmpty() ? "" : " at " + endpoint);
    }

    @Override
    public String toString() {
        return describe("");
    }
}
