package io.lograft.broker.app.mirror.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.schema.external.SchemaRegistryHttpClient;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MirrorSchemaCopiersTest {
    private static final Map<String, String> FILE = Map.of(
            "schema.registry.url", "https://127.0.0.1:1/",
            "basic.auth.user.info", "key:secret",
            "schema.registry.security.dir", "/etc/source");

    @Test
    void theFilesCredentialsGoOnlyToTheUrlThatItLists() {
        SchemaRegistryHttpClient listed = MirrorSchemaCopiers.registryOf("https://127.0.0.1:1", FILE);
        SchemaRegistryHttpClient other =
                MirrorSchemaCopiers.registryOf("https://127.0.0.1:1,https://127.0.0.1:2", FILE);

        assertThat(listed.addresses().getFirst().userInfo()).contains("key:secret");
        assertThat(listed.securityDirectory()).contains(Path.of("/etc/source"));
        assertThat(other.addresses()).allMatch(address -> address.userInfo().isEmpty());
        assertThat(other.securityDirectory()).isEmpty();
    }
}
