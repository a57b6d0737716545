package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.cloud.CloudFailureText;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkServiceException;

/** Turns a failed S3 call into a one-line message with the cause and the setting to check. */
final class S3Failures {

    private static final int SERVER_ERRORS_FROM = 500;

    private S3Failures() {}

    /**
     * Explains a failed call, with secrets redacted.
     *
     * @param permission the IAM permission that the call needs
     */
    static String explain(RuntimeException failure, BucketAddress bucket, String permission, AwsCredentials used) {
        String reason = failure instanceof AwsServiceException refusal && refusal.awsErrorDetails() != null
                ? refused(refusal, bucket, permission)
                : unanswered(failure, bucket);
        return CloudFailureText.oneLine(redact(used, reason));
    }

    /** Returns true if the store does not know the access key, or the secret key is wrong. */
    static boolean isWrongKey(RuntimeException failure) {
        return failure instanceof AwsServiceException refusal
                && refusal.awsErrorDetails() != null
                && String.valueOf(refusal.awsErrorDetails().errorCode())
                        .matches("InvalidAccessKeyId|SignatureDoesNotMatch");
    }

    /** Explains a response that no S3 store would send. */
    static String notS3(BucketAddress bucket) {
        return "the answer is not one of S3; check " + bucket.names().of("endpoint");
    }

    private static String settingOfHost(BucketAddress bucket) {
        if (bucket.endpoint().isEmpty()) {
            return bucket.names().of("region");
        }
        return bucket.isVirtualHosted()
                ? bucket.names().of("endpoint") + " and " + bucket.names().of("addressing")
                : bucket.names().of("endpoint");
    }

    private static String refused(AwsServiceException refusal, BucketAddress bucket, String permission) {
        AwsErrorDetails details = refusal.awsErrorDetails();
        Optional<String> region = header(details, "x-amz-bucket-region");
        boolean isMisdirected = refusal.statusCode() <= 400;
        if (isMisdirected && region.isPresent() && !region.get().equals(bucket.region())) {
            return "the bucket is in " + region.get() + ", but "
                    + bucket.names().of("region") + " is " + bucket.region();
        }
        Optional<String> redirect = CloudFailureText.ofRedirect(refusal.statusCode(), header(details, "Location"));
        if (redirect.isPresent()) {
            return redirect.get() + "; check " + settingOfHost(bucket);
        }
        String source = bucket.names().of("credentials") + "=" + bucket.credentials();
        String response = details.errorCode() + ": " + Objects.requireNonNullElse(details.errorMessage(), "no details");
        return switch (details.errorCode()) {
            case null ->
                "HTTP status " + refusal.statusCode()
                        + (refusal.statusCode() < SERVER_ERRORS_FROM ? ": " + notS3(bucket) : "");
            case "NoSuchBucket" ->
                "the bucket " + bucket.name() + " does not exist; create it, or fix "
                        + bucket.names().url();
            case "InvalidAccessKeyId" -> "the store does not know the access key from " + source;
            case "SignatureDoesNotMatch" -> "the secret key from " + source + " is wrong";
            case "ExpiredToken", "InvalidToken" -> "the session token from " + source + " has expired or is wrong";
            case "AccessDenied" ->
                "the key from " + source + " needs the permission " + permission + " (" + response + ")";
            case "SecondLevelDomainForbidden", "PathStyleDomainForbidden" ->
                "the store wants the bucket in the host name; set "
                        + bucket.names().of("addressing") + "=virtual";
            case "RequestTimeTooSkewed" -> CloudFailureText.CLOCKS_DIFFER;
            case "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion",
                    "PermanentRedirect" ->
                "check " + bucket.names().of("region") + ", which is " + bucket.region() + " (" + response + ")";
            default -> "HTTP status " + refusal.statusCode() + ", " + response;
        };
    }

    private static Optional<String> header(AwsErrorDetails details, String name) {
        return Optional.ofNullable(details.sdkHttpResponse()).flatMap(response -> response.firstMatchingHeader(name));
    }

    private static String unanswered(RuntimeException failure, BucketAddress bucket) {
        if (CloudFailureText.has(failure, ApiCallTimeoutException.class)) {
            return CloudFailureText.TOO_LONG;
        }
        return CloudFailureText.ofConnection(failure, settingOfHost(bucket))
                .orElseGet(() -> CloudFailureText.has(failure, XMLStreamException.class)
                        ? notS3(bucket)
                        : CloudFailureText.innermost(failure));
    }

    /** Why a source of credentials has none. */
    static String ofSource(RuntimeException failure, BucketAddress bucket) {
        return ofSource(failure, bucket.names().of("credentials") + "=" + bucket.credentials());
    }

    static String ofSource(RuntimeException failure, String source) {
        // If the service of a container or an instance refuses, only the cause has its status.
        String detail = CloudFailureText.has(failure, IOException.class)
                ? " (" + CloudFailureText.innermost(failure) + ")"
                : CloudFailureText.find(failure.getCause(), SdkServiceException.class)
                        .map(refusal -> " (HTTP status " + refusal.statusCode() + ")")
                        .orElse("");
        return CloudFailureText.oneLine("no credentials from " + source + ": " + failure.getMessage() + detail);
    }

    /** Hides the secret key and session token, because a store may quote the request in its response. */
    private static String redact(AwsCredentials used, String text) {
        String rest = text.replace(used.secretAccessKey(), "[hidden]");
        return used instanceof AwsSessionCredentials session ? rest.replace(session.sessionToken(), "[hidden]") : rest;
    }
}
