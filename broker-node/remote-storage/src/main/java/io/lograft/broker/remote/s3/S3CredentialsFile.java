package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.cloud.CloudSecretReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Reads S3 credentials from a file, or from a directory with one file per value, as Kubernetes mounts a secret. They
 * are reread for each request, which is comparatively cheap, so rotated keys apply at once. No error message quotes the
 * content.
 */
record S3CredentialsFile(Path path) implements AwsCredentialsProvider {
    private static final Pattern FITS_A_HEADER = Pattern.compile("[!-~]*");

    @Override
    public AwsCredentials resolveCredentials() {
        Map<S3CredentialsParser.Part, String> parts;
        try {
            parts = Files.isDirectory(path) ? fromDirectory() : S3CredentialsParser.parse(CloudSecretReader.read(path));
        } catch (IOException failed) {
            throw unreadable(path, failed);
        }
        if (!parts.containsKey(S3CredentialsParser.Part.ID) || !parts.containsKey(S3CredentialsParser.Part.SECRET)) {
            throw SdkClientException.create("it must have aws_access_key_id and aws_secret_access_key");
        }
        return credentials(
                parts.get(S3CredentialsParser.Part.ID),
                parts.get(S3CredentialsParser.Part.SECRET),
                Optional.ofNullable(parts.get(S3CredentialsParser.Part.TOKEN)));
    }

    private Map<S3CredentialsParser.Part, String> fromDirectory() throws IOException {
        Map<S3CredentialsParser.Part, String> parts = new HashMap<>();
        CloudSecretReader.readDirectory(
                        path, name -> S3CredentialsParser.Part.named(name).isPresent())
                .forEach(file -> S3CredentialsParser.add(parts, file.getKey(), file.getValue()));
        return parts;
    }

    static AwsCredentials credentials(String id, String secret, Optional<String> token) {
        if (!FITS_A_HEADER.matcher(id + token.orElse("")).matches()) {
            throw SdkClientException.create("the access key or the session token has a space or a special character");
        }
        return token.isPresent()
                ? AwsSessionCredentials.create(id, secret, token.get())
                : AwsBasicCredentials.create(id, secret);
    }

    static SdkClientException unreadable(Path file, IOException failure) {
        return SdkClientException.create(CloudSecretReader.whyUnreadable(file, failure));
    }
}
