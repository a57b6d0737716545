package io.lograft.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class LocalStartRemoteStorageOptionsTest {
    @TempDir
    Path directory;

    private static Map<String, String> settings(String line) {
        return CommandLine.populateCommand(new LocalStartRemoteStorageOptions(), line.split(" ", -1))
                .settings();
    }

    private LocalCluster cluster() throws IOException {
        return LocalCluster.openOrCreate(directory, 1, 0, OptionalInt.empty());
    }

    private Map<String, String> brokerConfig() {
        return new LocalClusterLayout(directory, new LocalClusterPorts(7400, 0), 1).config(1, Set.of());
    }

    @Test
    void aDirectoryIsCreated() throws IOException {
        Path bucket = directory.resolve("bucket");

        cluster().configurer().useRemoteStorage(settings("--remote-storage " + bucket));

        assertThat(bucket).isDirectory();
        assertThat(brokerConfig()).containsEntry("remote.storage.url", "file://" + bucket);
    }

    @Test
    void theWayToABucketMayChangeButNotTheBucket() throws IOException {
        String keys = " --remote-storage-credentials file:keys";
        cluster()
                .configurer()
                .useRemoteStorage(settings("--remote-storage s3://history --remote-storage-region r" + keys));

        cluster()
                .configurer()
                .useRemoteStorage(
                        settings("--remote-storage s3://history --remote-storage-endpoint http://store" + keys));

        assertThat(brokerConfig())
                .containsEntry("remote.storage.url", "s3://history")
                .containsEntry("remote.storage.endpoint", "http://store")
                .containsEntry(
                        "remote.storage.credentials", "file:" + Path.of("keys").toAbsolutePath())
                .doesNotContainKey("remote.storage.region");
        assertThatThrownBy(() -> cluster().configurer().useRemoteStorage(settings("--remote-storage " + directory)))
                .hasMessageEndingWith("has its remote storage at s3://history");
    }

    @Test
    void aContainerInAzureNeedsNoRegion() throws IOException {
        cluster()
                .configurer()
                .useRemoteStorage(
                        settings("--remote-storage azure://acme/history --remote-storage-credentials environment"));

        assertThat(brokerConfig())
                .containsEntry("remote.storage.url", "azure://acme/history")
                .containsEntry("remote.storage.credentials", "environment");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --remote-storage s3://history                      | needs --remote-storage-credentials
            --remote-storage gs://history                      | --remote-storage must be s3://BUCKET/PREFIX
            --remote-storage history --remote-storage-region r | need --remote-storage s3://
            --remote-storage-region r                          | need --remote-storage s3://
            """)
    void anErrorNamesTheInvalidOption(String line, String reason) {
        assertThatThrownBy(() -> settings(line)).hasMessageContaining(reason);
    }
}
