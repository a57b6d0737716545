package io.lograft.broker.remote.azure;

import com.azure.core.exception.HttpResponseException;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpResponse;
import io.lograft.broker.remote.cloud.CloudFailureText;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns a failed call to Azure into a one-line message with the cause and the setting to check. */
final class AzureFailures {
    private static final HttpHeaderName ERROR_CODE = HttpHeaderName.fromString("x-ms-error-code");
    private static final Pattern MESSAGE = Pattern.compile("<Message>([^<\\n]+)");
    private static final int SERVER_ERRORS_FROM = 500;

    /** Azure refuses a signature whose date is further from its own clock. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(15);

    private AzureFailures() {}

    /** Returns the error code with which Azure has refused a call, or an empty text for any other failure. */
    static String codeOf(RuntimeException failure) {
        return refusalIn(failure)
                .map(response -> response.getHeaderValue(ERROR_CODE))
                .orElse("");
    }

    /** Returns true if Azure has answered, and would refuse the same request again. */
    static boolean isLastingRefusal(RuntimeException failure) {
        return !codeOf(failure).isEmpty() && refusalIn(failure).orElseThrow().getStatusCode() < SERVER_ERRORS_FROM;
    }

    /** Returns true if the account does not accept the key, the SAS or the token. */
    static boolean isWrongCredential(RuntimeException failure) {
        return codeOf(failure)
                .matches("AuthenticationFailed|AuthorizationFailure|InvalidAuthenticationInfo"
                        + "|KeyBasedAuthenticationNotPermitted");
    }

    private static Optional<HttpResponse> refusalIn(RuntimeException failure) {
        return CloudFailureText.find(failure, HttpResponseException.class).map(HttpResponseException::getResponse);
    }

    /** Explains a failed call, with the secret redacted. */
    static String explain(
            RuntimeException failure,
            AzureContainerAddress address,
            AzureBlobAction action,
            AzureCredential used,
            Instant now) {
        String reason = refusalIn(failure)
                .map(response -> refused(response, address, action, used.kind(), now))
                .orElseGet(() -> unanswered(failure, address));
        return CloudFailureText.oneLine(used.redact(reason));
    }

    /** Explains an answer that Azure would not send. */
    static String notAzure(AzureContainerAddress address) {
        return "the answer is not one of Azure Blob Storage; check " + address.settingOfHost();
    }

    private static String refused(
            HttpResponse response,
            AzureContainerAddress address,
            AzureBlobAction action,
            AzureCredential.Kind kind,
            Instant now) {
        Optional<String> redirect = CloudFailureText.ofRedirect(
                response.getStatusCode(), Optional.ofNullable(response.getHeaderValue(HttpHeaderName.LOCATION)));
        if (redirect.isPresent()) {
            return redirect.get() + "; check " + address.settingOfHost();
        }
        String code = response.getHeaderValue(ERROR_CODE);
        String status = "HTTP status " + response.getStatusCode();
        String credential = "the " + kind.noun + " from " + address.source();
        return switch (code) {
            case null -> status + (response.getStatusCode() < SERVER_ERRORS_FROM ? ": " + notAzure(address) : "");
            case "ContainerNotFound" ->
                "the container " + address.location().container() + " does not exist; create it, or fix "
                        + address.access().names().url();
            case "AuthenticationFailed", "InvalidAuthenticationInfo" ->
                isSkewed(response, now) ? CloudFailureText.CLOCKS_DIFFER : credential + whyRefused(kind);
            // Azure gives this code for its firewall, and Azurite for a wrong signature.
            case "AuthorizationFailure" ->
                credential + whyRefused(kind) + ", or the account's firewall does not admit this machine";
            case "AuthorizationPermissionMismatch" ->
                credential
                        + (kind == AzureCredential.Kind.SAS
                                ? " needs the permission " + action.sasPermission
                                : " needs the role Storage Blob Data Contributor on the container");
            case "KeyBasedAuthenticationNotPermitted" ->
                "the account forbids access with its keys, and so refuses " + credential;
            default -> status + ", " + code + ": " + messageIn(response);
        };
    }

    private static String whyRefused(AzureCredential.Kind kind) {
        return switch (kind) {
            case ACCOUNT_KEY -> " is wrong";
            case SAS -> " is wrong or has expired";
            case TOKEN -> " is not accepted, and may belong to another tenant";
        };
    }

    private static boolean isSkewed(HttpResponse response, Instant now) {
        String date = response.getHeaderValue(HttpHeaderName.DATE);
        try {
            return date != null
                    && Duration.between(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from), now)
                                    .abs()
                                    .compareTo(CLOCK_SKEW_MAX)
                            > 0;
        } catch (DateTimeParseException provesNothing) {
            return false;
        }
    }

    /** The lines after the first have only the request's id and time, which would make each failure look new. */
    private static String messageIn(HttpResponse response) {
        Matcher sentence = MESSAGE.matcher(response.getBodyAsBinaryData().toString());
        return sentence.find() ? sentence.group(1) : "no details";
    }

    private static String unanswered(RuntimeException failure, AzureContainerAddress address) {
        return CloudFailureText.ofConnection(failure, address.settingOfHost())
                .orElseGet(() -> CloudFailureText.has(failure, AzureTransferException.class)
                        ? CloudFailureText.innermost(failure)
                        : notAzure(address));
    }
}
