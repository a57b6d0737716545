package io.lograft.broker.app.remote.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.DirectoryObjectStore;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.BrokerId;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class ObjectStoreFactoryTest {
    @Test
    void aDirectoryNeedsNoClassOfACloudsLibrary() throws Exception {
        URL[] own = Stream.of(
                        ObjectStoreFactory.class,
                        DirectoryObjectStore.class,
                        CloudStoreSettings.class,
                        SettingTable.class,
                        BrokerId.class,
                        LoggerFactory.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader withoutLibraries = new URLClassLoader(own, ClassLoader.getPlatformClassLoader())) {
            Class<?> access = withoutLibraries.loadClass(CloudStoreSettings.class.getName());

            Object store = withoutLibraries
                    .loadClass(ObjectStoreFactory.class.getName())
                    .getMethod("open", String.class, access)
                    .invoke(null, "file:///mnt/history", access.getField("NONE").get(null));

            assertThat(store.getClass().getName()).isEqualTo(DirectoryObjectStore.class.getName());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gs://history           | http://localhost | remote.storage.url must be s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or file:///DIR
            s3://id:hunter22@store | http://localhost | remote.storage.url must be
            s3://history           | localhost:9000   | remote.storage.endpoint must be https://HOST
            s3://history           | http://-         | remote.storage.endpoint has no valid host
            """)
    void eachCallSaysWhatIsWrongWithTheAddress(String url, String endpoint, String reason) {
        CloudStoreSettings access =
                CloudStoreSettings.pathStyle(Optional.of(endpoint), Optional.empty(), Optional.of("environment"));

        assertThatThrownBy(() -> ObjectStoreFactory.open(url, access).get("a"))
                .hasMessageStartingWith(reason)
                .hasMessageNotContaining("hunter22");
    }
}
