package io.lograft.table.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.cli.table.IcebergExportParameters.StoreAccess;
import io.lograft.cli.table.IcebergTableDestination;
import io.lograft.cli.table.IcebergTableKind;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.io.StorageCredential;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A catalog that needs SigV4 and hands out keys. No real one was tried. */
@Tag("slow")
class CloudCatalogTest {
    private static final StoreAccess BY_CATALOG = new StoreAccess(Optional.empty(), Optional.empty(), "catalog");
    private static final StoreAccess BY_ENVIRONMENT =
            new StoreAccess(Optional.empty(), Optional.empty(), "environment");

    private final Map<String, String> properties = new HashMap<>(Map.of(
            "rest.auth.type", "sigv4",
            "rest.signing-name", "glue ",
            "rest.signing-region", CloudCatalogStandIn.REGION,
            "warehouse", "123456789012:s3tablescatalog/my lake"));

    @AutoClose
    private final CloudCatalogStandIn cloud = new CloudCatalogStandIn();

    @AutoClose
    private CloudTableFileStore store = storeWith(Optional.empty(), "catalog");

    @TempDir
    Path directory;

    private static CloudTableFileStore storeWith(Optional<String> endpoint, String source) {
        CloudStoreSettings settings = CloudStoreSettings.pathStyle(endpoint, Optional.empty(), Optional.of(source))
                .withNames(new CloudStoreSettingNames("--to", "--s3-"));
        return new CloudTableFileStore(settings, settings);
    }

    private String keysInFile(String secret) throws IOException {
        return "file:"
                + Files.writeString(
                        directory.resolve("keys"),
                        "[default]\naws_access_key_id=WORKER\naws_secret_access_key=" + secret
                                + "\naws_session_token=worker-token\n");
    }

    private IcebergTableCatalog catalogWith(Optional<String> credentials) {
        return new IcebergRestCatalogClient(
                store,
                new IcebergTableDestination(Optional.empty(), Optional.of(cloud.url()), "shop"),
                "orders",
                IcebergTableKind.APPEND,
                IcebergCatalogConfig.of(properties, credentials, BY_CATALOG, BY_ENVIRONMENT)
                        .properties());
    }

    @ParameterizedTest
    @EnumSource(names = {"STORAGE_CREDENTIALS", "TABLE_CONFIG"})
    void requestsAreSignedAndFilesUseTheNewestKeys(CloudCatalogStandIn.Vending vending) throws IOException {
        cloud.vending = vending;
        try (IcebergTableCatalog catalog = catalogWith(Optional.of(keysInFile("worker-secret")))) {
            assertThat(TestLake.appendUpTo(catalog.load(TestLake.ORIGIN), 2)).isTrue();
            catalog.load(TestLake.ORIGIN)
                    .iceberg()
                    .updateProperties()
                    .set("owner", "Zoë 李")
                    .commit();
            cloud.expireBucketKeys();
            assertThat(TestLake.appendUpTo(catalog.load(TestLake.ORIGIN), 5)).isTrue();

            IcebergTable table = catalog.load(TestLake.ORIGIN);
            assertThat(table.rowCount()).isEqualTo(5);
            assertThat(table.iceberg().properties()).containsEntry("owner", "Zoë 李");
            assertThat(cloud.objects.keySet())
                    .filteredOn(key -> key.endsWith(".parquet"))
                    .hasSize(2);
        }
    }

    /** The warehouse names a table bucket, which Glue's endpoint serves too. */
    @Test
    void aNewTableInS3TablesHasNoAgeOfSnapshots() throws IOException {
        try (IcebergTableCatalog catalog = catalogWith(Optional.of(keysInFile("worker-secret")))) {
            assertThat(catalog.load(TestLake.ORIGIN).iceberg().properties())
                    .doesNotContainKey("history.expire.max-snapshot-age-ms");
        }
    }

    @Test
    void aCommitWithoutAnAnswerFailsAndCanBeRepeated() throws IOException {
        try (IcebergTableCatalog catalog = catalogWith(Optional.of(keysInFile("worker-secret")))) {
            UpdateProperties change =
                    catalog.load(TestLake.ORIGIN).iceberg().updateProperties().set("owner", "ann");
            cloud.balancer.dropNext("POST .*");

            assertThatThrownBy(change::commit).hasStackTraceContaining("failed to respond");
            change.commit();
            assertThat(catalog.load(TestLake.ORIGIN).iceberg().properties()).containsEntry("owner", "ann");
        }
    }

    @Test
    void theKeysForSigningMayBeAmongIcebergsProperties() throws IOException {
        properties.remove("rest.auth.type");
        properties.putAll(Map.of(
                "rest.sigv4-enabled", "true",
                "rest.access-key-id", "WORKER",
                "rest.secret-access-key", "worker-secret",
                "rest.session-token", "worker-token"));
        try (IcebergTableCatalog catalog = catalogWith(Optional.empty())) {
            assertThat(catalog.load(TestLake.ORIGIN).rowCount()).isZero();
        }
    }

    @Test
    void aWrongKeyIsRefusedAndAMissingOneIsNamed() throws IOException {
        try (IcebergTableCatalog catalog = catalogWith(Optional.of(keysInFile("wrong")))) {
            assertThatThrownBy(() -> catalog.load(TestLake.ORIGIN))
                    .isInstanceOf(NotAuthorizedException.class)
                    .hasMessageContaining("The signature does not match");
        }
        try (IcebergTableCatalog catalog = catalogWith(Optional.of("file:" + directory.resolve("missing")))) {
            assertThatThrownBy(() -> catalog.load(TestLake.ORIGIN))
                    .hasMessageContaining("cannot sign a request to glue: no credentials from file:");
        }
    }

    @Test
    void noOtherSourceIsTriedIfTheCatalogHandsOutNoKeys() throws IOException {
        cloud.vending = CloudCatalogStandIn.Vending.NOWHERE;
        properties.putAll(Map.of("s3.access-key-id", "OPERATOR", "s3.secret-access-key", "secret"));
        try (IcebergTableCatalog catalog = catalogWith(Optional.of(keysInFile("worker-secret")))) {
            assertThatThrownBy(() -> TestLake.appendUpTo(catalog.load(TestLake.ORIGIN), 1))
                    .hasStackTraceContaining(
                            "no credentials from --s3-credentials=catalog: the catalog has handed out no keys");
        }
    }

    @Test
    void aStoreWithTheOperatorsKeysIgnoresTheCatalogsKeysAndEndpoint() throws IOException {
        store.close();
        store = storeWith(Optional.empty(), keysInFile("worker-secret"));
        try (IcebergTableCatalog catalog = catalogWith(Optional.of(keysInFile("worker-secret")))) {
            // Without a region or an endpoint of the operator's, no request is sent.
            assertThatThrownBy(() -> TestLake.appendUpTo(catalog.load(TestLake.ORIGIN), 1))
                    .hasStackTraceContaining("needs --s3-region");
            assertThat(cloud.objects).isEmpty();
        }
    }

    @Test
    void aFileInAzureIsReadWithItsAccountsToken() throws IOException {
        LoadBalancedServer azure = LoadBalancedServer.start(exchange -> {
            try (exchange) {
                boolean hasToken =
                        String.valueOf(exchange.getRequestURI().getQuery()).contains("sig=right");
                exchange.getResponseHeaders()
                        .add("x-ms-error-code", hasToken ? "BlobNotFound" : "AuthenticationFailed");
                exchange.sendResponseHeaders(hasToken ? 404 : 403, -1);
            }
        });
        try (azure;
                CloudTableFileStore files = storeWith(Optional.of(azure.url() + "/acme"), "catalog")) {
            String table = "abfss://lake@acme.dfs.core.windows.net/orders";
            VendedKeys keys = new VendedKeys();
            keys.add(List.of(StorageCredential.create(
                    table,
                    Map.of(
                            "adls.sas-token.other",
                            "sv=1&sig=wrong",
                            "adls.sas-token.acme.dfs.core.windows.net",
                            "sv=1&sig=right"))));

            assertThat(files.withKeysOf(keys).read(table + "/a")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rest.auth.type      | google |             | signs in only with basic, oauth2 or sigv4
            rest.auth.type      | oauth2 | environment | --catalog-credentials needs rest.auth.type=sigv4
            rest.signing-region | ''     |             | sigv4 needs a region
            rest.access-key-id  | A      |             | needs both
            token               | t      |             | cannot send a token
            warehouse           | w      | catalog     | --catalog-credentials must be environment
            """)
    void aContradictionIsRefusedAtTheStart(String name, String value, String credentials, String message) {
        properties.put(name, value);

        assertThatThrownBy(() -> catalogWith(Optional.ofNullable(credentials))).hasMessageContaining(message);
    }
}
