package io.lograft.cli.table;

import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.cli.CliFailure;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code table run} that say how S3 and Azure are reached. A catalog may choose either. */
final class IcebergStoreOptions {
    private static final String DEFAULT_SOURCE = "environment";

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "The address of a store other than Amazon S3. Default: $AWS_ENDPOINT_URL.")
    private String s3Endpoint;

    @Option(names = "--s3-region", paramLabel = "REGION", description = "The bucket's region. Default: $AWS_REGION.")
    private String s3Region;

    @Option(
            names = "--s3-credentials",
            paramLabel = "SOURCE",
            description = "The only source of keys: environment, file:PATH, web-identity, container, instance, or"
                    + " catalog for those that the catalog hands out. Default: environment.")
    private String s3Credentials;

    @Option(
            names = "--azure-endpoint",
            paramLabel = "URL",
            description = "The address of an account outside Azure's public cloud.")
    private String azureEndpoint;

    @Option(
            names = "--azure-credentials",
            paramLabel = "SOURCE",
            description =
                    "The only source of keys for Azure, with the values of --s3-credentials. Default: environment.")
    private String azureCredentials;

    /** Refuses the options of the other cloud. If they were ignored, the records would go to another address. */
    void requireFitting(IcebergTableDestination destination) {
        if (destination.catalog().isEmpty()
                && Stream.of(s3Credentials, azureCredentials).anyMatch(CloudStoreSettings.BY_CATALOG::equals)) {
            throw new CliFailure(CliFailure.USAGE, "the keys can come from the catalog only with --catalog");
        }
        if (destination.isInAzure() && (s3Endpoint != null || s3Credentials != null)) {
            throw new CliFailure(
                    CliFailure.USAGE, "--to is in Azure, so use --azure-endpoint and --azure-credentials, not --s3-…");
        }
        if (destination.url().isPresent()
                && !destination.isInAzure()
                && (azureEndpoint != null || azureCredentials != null)) {
            throw new CliFailure(
                    CliFailure.USAGE,
                    "--azure-endpoint and --azure-credentials need --to azure://ACCOUNT/CONTAINER/PREFIX");
        }
    }

    IcebergExportParameters.StoreAccess s3(Map<String, String> environment) {
        return new IcebergExportParameters.StoreAccess(
                first(s3Endpoint, environment.get("AWS_ENDPOINT_URL_S3"), environment.get("AWS_ENDPOINT_URL")),
                first(s3Region, environment.get("AWS_REGION"), environment.get("AWS_DEFAULT_REGION")),
                Objects.requireNonNullElse(s3Credentials, DEFAULT_SOURCE));
    }

    IcebergExportParameters.StoreAccess azure() {
        return new IcebergExportParameters.StoreAccess(
                first(azureEndpoint), Optional.empty(), Objects.requireNonNullElse(azureCredentials, DEFAULT_SOURCE));
    }

    private static Optional<String> first(String... values) {
        return Stream.of(values)
                .filter(value -> value != null && !value.isBlank())
                .findFirst();
    }
}
