package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.cloud.CloudSecretReader;
import io.lograft.broker.remote.config.CloudStoreSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Provides S3 credentials from the one source that {@code remote.storage.credentials} names, with no fallback. They are
 * fetched on first use, and temporary ones are renewed before they expire.
 */
record S3CredentialSource(AwsCredentialsProvider provider, List<SdkAutoCloseable> resources) implements AutoCloseable {
    private static final String FILE = "file:";

    static S3CredentialSource of(BucketAddress bucket, Map<String, String> environment, SdkHttpClient http) {
        return of(bucket.credentials(), bucket.region(), environment, http);
    }

    static S3CredentialSource of(AwsKeys keys) {
        return new S3CredentialSource(keys::credentials, List.of());
    }

    static S3CredentialSource of(String source, String region, Map<String, String> environment, SdkHttpClient http) {
        return switch (source) {
            case CloudStoreSettings.BY_CATALOG ->
                new S3CredentialSource(S3CredentialSource::noneFromCatalog, List.of());
            case "environment" -> new S3CredentialSource(() -> fromVariables(environment), List.of());
            case "web-identity" -> webIdentity(region, environment, http);
            case "container" -> closing(ContainerCredentialsProvider.builder().build());
            case "instance" ->
                closing(InstanceProfileCredentialsProvider.builder()
                        .endpoint(CloudSecretReader.variable(environment, "AWS_EC2_METADATA_SERVICE_ENDPOINT")
                                .orElse(null))
                        .profileFile(AwsClients.NO_PROFILES)
                        .build());
            default ->
                new S3CredentialSource(new S3CredentialsFile(Path.of(source.substring(FILE.length()))), List.of());
        };
    }

    private static <P extends AwsCredentialsProvider & SdkAutoCloseable> S3CredentialSource closing(P provider) {
        return new S3CredentialSource(provider, List.of(provider));
    }

    private static AwsCredentials noneFromCatalog() {
        throw SdkClientException.create("the catalog has handed out no keys for this file");
    }

    private static AwsCredentials fromVariables(Map<String, String> environment) {
        return S3CredentialsFile.credentials(
                required(environment, "AWS_ACCESS_KEY_ID"),
                required(environment, "AWS_SECRET_ACCESS_KEY"),
                CloudSecretReader.variable(environment, "AWS_SESSION_TOKEN"));
    }

    private static S3CredentialSource webIdentity(String region, Map<String, String> environment, SdkHttpClient http) {
        StsClient sts = AwsClients.sts(
                region,
                CloudSecretReader.variable(environment, "AWS_ENDPOINT_URL_STS").map(URI::create),
                http);
        var provider = StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                .stsClient(sts)
                .refreshRequest(() -> exchange(environment))
                .build();
        return new S3CredentialSource(provider, List.of(provider, sts));
    }

    /** Kubernetes replaces the token from time to time, so it is read for each exchange. */
    private static AssumeRoleWithWebIdentityRequest exchange(Map<String, String> environment) {
        Path token = Path.of(required(environment, "AWS_WEB_IDENTITY_TOKEN_FILE"));
        try {
            return AssumeRoleWithWebIdentityRequest.builder()
                    .roleArn(required(environment, "AWS_ROLE_ARN"))
                    .roleSessionName(CloudSecretReader.variable(environment, "AWS_ROLE_SESSION_NAME")
                            .orElse("lograft"))
                    .webIdentityToken(CloudSecretReader.read(token).strip())
                    .build();
        } catch (IOException failed) {
            throw S3CredentialsFile.unreadable(token, failed);
        }
    }

    private static String required(Map<String, String> environment, String name) {
        return CloudSecretReader.variable(environment, name)
                .orElseThrow(() -> SdkClientException.create("the variable " + name + " is not set"));
    }

    @Override
    public void close() {
        resources.forEach(SdkAutoCloseable::close);
    }
}
