// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Recognizes and explains the failures of requests. */
final class S3Errors {
    private static final int MOVED = 301;

    private S3Errors() {}

    /**
     * Fails unless a response has a field that S3 always sends. The SDK takes any status 200 for a success, also that
     * of a proxy whose store is away.
     */
    static <T> T required(@Nullable T value, String field) {
        if (value == null) {
            throw malformed("it has no " + field);
        }
        return value;
    }

    static SdkClientException malformed(String defect) {
        return SdkClientException.create("the response is not one of S3: " + defect
                + "; check the endpoint, the option path-style, and any proxy in between");
    }

    /** Returns the error code of the store; empty if it has sent none. */
    static String code(Exception failure) {
        return details(failure).map(AwsErrorDetails::errorCode).orElse("");
    }

    /** Returns whether the store has refused a request, so that a retry would not help. */
    static boolean isRefusal(Exception failure) {
        return cause(failure, S3Exception.class)
                .filter(response -> response.statusCode() / 100 == 4)
                .isPresent();
    }

    /** Returns what has failed, and what to do; {@code region} is the one in use. */
    static String reason(Exception failure, String region) {
        var message = String.valueOf(failure.getMessage());
        if (message.startsWith("Unable to load credentials")) {
            return "no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a profile, a web"
                    + " identity or an instance role (" + message + ")";
        }
        if (message.startsWith("Unable to load region")) {
            return "no region; add ?region=NAME to the URL, or set AWS_REGION";
        }
        if (failure.getCause() instanceof UnknownHostException unknown) {
            return "unknown host " + unknown.getMessage();
        }
        if (cause(failure, CertPathBuilderException.class).isPresent()) {
            return "the server's certificate is from an unknown CA; name its PEM file in AWS_CA_BUNDLE";
        }
        var actual = details(failure)
                .map(AwsErrorDetails::sdkHttpResponse)
                .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"))
                .filter(name -> !name.equals(region));
        boolean moved = failure instanceof S3Exception response && response.statusCode() == MOVED;
        if (moved || (actual.isPresent() && code(failure).matches("AuthorizationHeaderMalformed|TemporaryRedirect"))) {
            return "the bucket is in "
                    + actual.map(name -> "the region " + name).orElse("another region")
                    + ", not in " + region + "; set the option region=" + actual.orElse("NAME")
                    + " in the URL, or AWS_REGION";
        }
        return code(failure).isEmpty() ? message : code(failure) + ": " + message;
    }

    /** Only the errors of S3 itself count, not those of a service for credentials. */
    private static Optional<AwsErrorDetails> details(Exception failure) {
        return cause(failure, S3Exception.class).map(S3Exception::awsErrorDetails);
    }

    private static <T> Optional<T> cause(Throwable failure, Class<T> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }
}
