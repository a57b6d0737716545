package io.lograft.cli.local;

import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.cli.CliFailure;
import io.lograft.cli.RemoteStoragePlace;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code local start} that become the brokers' settings of remote storage. */
final class LocalStartRemoteStorageOptions {
    private static final String FILE = "file:";

    @Option(
            names = "--remote-storage",
            paramLabel = "DIR|URL",
            description = "Use this directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX as remote storage"
                    + " from now on. A directory is created if needed.")
    private String place;

    @Option(
            names = "--remote-storage-endpoint",
            paramLabel = "URL",
            description = "The address of a store other than Amazon S3 or Azure's public cloud.")
    private String endpoint;

    @Option(names = "--remote-storage-region", paramLabel = "REGION", description = "The bucket's region.")
    private String region;

    @Option(
            names = "--remote-storage-credentials",
            paramLabel = "SOURCE",
            description =
                    "Where the store's keys come from: file:PATH, environment, web-identity, container or instance.")
    private String credentials;

    /** Returns the validated broker settings, with absolute paths. Empty if no option was given. */
    Map<String, String> settings() {
        CloudStoreSettings access = CloudStoreSettings.pathStyle(
                Optional.ofNullable(endpoint),
                Optional.ofNullable(region),
                Optional.ofNullable(credentials)
                        .map(source ->
                                source.startsWith(FILE) ? FILE + absolute(source.substring(FILE.length())) : source));
        if (!access.equals(CloudStoreSettings.NONE) && (place == null || !CloudStoreSettings.isCloudUrl(place))) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "an endpoint, a region or credentials need --remote-storage s3://BUCKET/PREFIX or"
                            + " azure://ACCOUNT/CONTAINER/PREFIX");
        }
        Map<String, String> settings = new LinkedHashMap<>();
        if (place != null) {
            String url = RemoteStoragePlace.urlOf(place);
            Optional<String> fault = access.withNames(
                            new CloudStoreSettingNames("--remote-storage", "--remote-storage-"))
                    .faultWith(url);
            if (fault.isPresent()) {
                throw new CliFailure("INVALID_CONFIG", fault.get());
            }
            settings.put(RemoteStorageSettingTable.REMOTE_URL.key(), url);
            access.endpoint().ifPresent(value -> settings.put(RemoteStorageSettingTable.REMOTE_ENDPOINT.key(), value));
            access.region().ifPresent(value -> settings.put(RemoteStorageSettingTable.REMOTE_REGION.key(), value));
            access.credentials()
                    .ifPresent(value -> settings.put(RemoteStorageSettingTable.REMOTE_CREDENTIALS.key(), value));
        }
        return settings;
    }

    private static Path absolute(String path) {
        return Path.of(path).toAbsolutePath().normalize();
    }
}
