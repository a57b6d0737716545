package io.lograft.broker.remote.s3;

import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Keys that the caller has got itself, such as those that an Iceberg catalog hands out. */
public record AwsKeys(String id, String secret, Optional<String> sessionToken) {
    AwsCredentials credentials() {
        return S3CredentialsFile.credentials(id, secret, sessionToken);
    }

    @Override
    public String toString() {
        return "the access key " + id;
    }
}
