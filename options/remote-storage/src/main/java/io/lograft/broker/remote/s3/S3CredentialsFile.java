package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.cloud.CloudSecretReader;
import io.lograft.broker.text.SettingValueChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Reads S3 credentials from a file, or from a directory with one file per value, as Kubernetes mounts a secret. A file
 * is the one line {@code ID:SECRET}, or AWS's credentials file. They are reread for each request, which is
 * comparatively cheap, so rotated keys apply at once. No error message quotes the content.
 */
record S3CredentialsFile(Path path) implements AwsCredentialsProvider {
    private static final Pattern FITS_A_HEADER = Pattern.compile("[!-~]*");
    private static final Pattern ID_AND_SECRET = Pattern.compile("([^\\s:={\"']+):(.+)");
    private static final String ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String TOKEN = "AWS_SESSION_TOKEN";
    private static final String FORMS =
            "it must be one line ID:SECRET, or have aws_access_key_id and aws_secret_access_key below [default]";

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return Files.isDirectory(path)
                    ? credentials(
                            CloudSecretReader.readDirectory(path, List.of(ID, SECRET, TOKEN)),
                            "it must have the files " + ID + " and " + SECRET)
                    : credentials(parse(CloudSecretReader.read(path)), FORMS);
        } catch (IOException failed) {
            throw unreadable(path, failed);
        }
    }

    /** Returns the values under the names of their variables. */
    private static Map<String, String> parse(String text) {
        Matcher line = ID_AND_SECRET.matcher(text.strip());
        if (line.matches()) {
            return Map.of(ID, line.group(1), SECRET, line.group(2).strip());
        }
        Map<String, String> values = new HashMap<>();
        try {
            ProfileFile.builder()
                    .type(ProfileFile.Type.CREDENTIALS)
                    .content(text)
                    .build()
                    .profile("default")
                    .ifPresent(profile -> profile.properties()
                            .forEach((name, value) -> values.put(name.toUpperCase(Locale.ROOT), value)));
        } catch (IllegalArgumentException malformed) {
            throw SdkClientException.create(FORMS);
        }
        return values;
    }

    private static AwsCredentials credentials(Map<String, String> values, String whatIsNeeded) {
        if (values.getOrDefault(ID, "").isEmpty()
                || values.getOrDefault(SECRET, "").isEmpty()) {
            throw SdkClientException.create(whatIsNeeded);
        }
        for (String name : List.of(ID, SECRET, TOKEN)) {
            SettingValueChecks.faultOf(values.getOrDefault(name, "")).ifPresent(fault -> {
                throw SdkClientException.create(name.toLowerCase(Locale.ROOT) + ": " + fault);
            });
        }
        return credentials(
                values.get(ID),
                values.get(SECRET),
                Optional.ofNullable(values.get(TOKEN)).filter(token -> !token.isEmpty()));
    }

    static AwsCredentials credentials(String id, String secret, Optional<String> token) {
        if (!FITS_A_HEADER.matcher(id + token.orElse("")).matches()) {
            throw SdkClientException.create("the access key or the session token has a space or a special character");
        }
        if (secret.indexOf('\u00a0') >= 0) {
            throw SdkClientException.create("the secret key has a no-break space; remove it");
        }
        return token.isPresent()
                ? AwsSessionCredentials.create(id, secret, token.get())
                : AwsBasicCredentials.create(id, secret);
    }

    static SdkClientException unreadable(Path file, IOException failure) {
        return SdkClientException.create(CloudSecretReader.whyUnreadable(file, failure));
    }
}
