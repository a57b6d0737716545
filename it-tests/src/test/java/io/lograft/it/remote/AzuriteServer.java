package io.lograft.it.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.azure.storage.blob.BlobServiceClient;
import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.blob.sas.BlobContainerSasPermission;
import com.azure.storage.blob.sas.BlobServiceSasSignatureValues;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.sas.AccountSasPermission;
import com.azure.storage.common.sas.AccountSasResourceType;
import com.azure.storage.common.sas.AccountSasService;
import com.azure.storage.common.sas.AccountSasSignatureValues;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import reactor.core.publisher.Mono;

/**
 * Microsoft's emulator of Azure Blob Storage as a process on loopback, with one account and one container, which it
 * keeps in memory. With {@code @RegisterExtension} on a field it is killed after the test. Its tests have the tag
 * "azurite".
 */
public final class AzuriteServer implements AfterEachCallback {
    public static final String ACCOUNT = "tests";
    public static final String CONTAINER = "history";
    public static final String CONTAINER_URL = "azure://" + ACCOUNT + "/" + CONTAINER;
    public static final String KEY = "SecretOfTheTests".repeat(4);

    private static final Path PROGRAM = Shell.ROOT.resolve("target/azurite/node_modules/.bin/azurite-blob");
    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private Path home;
    private int port;
    private Process process;

    /** Starts the server with its files in "azurite" below this directory, and returns once the container exists. */
    public void start(Path root) throws IOException {
        if (!Files.exists(PROGRAM)) {
            new MissingProgram("a test against Azurite", "\"bin/test storage\" installs it").skipTest();
        }
        home = Files.createDirectories(root.resolve("azurite"));
        port = FreePorts.forBrokers(1);
        Files.writeString(home.resolve("key"), KEY);
        ProcessBuilder builder = new ProcessBuilder(
                        PROGRAM.toString(),
                        "--disableTelemetry",
                        "--inMemoryPersistence",
                        "--silent",
                        "--blobHost",
                        "127.0.0.1",
                        "--blobPort",
                        Integer.toString(port))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(home.resolve("out").toFile());
        builder.environment().put("AZURITE_ACCOUNTS", ACCOUNT + ":" + KEY);
        process = builder.start();
        Eventually.holds(READY_MAX, () -> "Azurite listens; it said\n" + output(), () -> {
            if (!process.isAlive()) {
                throw new AssertionError("Azurite has exited; it said\n" + output());
            }
            return output().contains("successfully listens");
        });
        createContainer();
    }

    private void createContainer() {
        String sas = signer().generateAccountSas(new AccountSasSignatureValues(
                inDays(1),
                AccountSasPermission.parse("wc"),
                AccountSasService.parse("b"),
                AccountSasResourceType.parse("c")));
        HttpRequest create = HttpRequest.newBuilder(
                        URI.create(endpoint() + "/" + CONTAINER + "?restype=container&" + sas))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .timeout(READY_MAX)
                .build();
        try (HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build()) {
            HttpResponse<String> answer =
                    http.sendAsync(create, HttpResponse.BodyHandlers.ofString()).join();
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
        }
    }

    /** Returns a SAS for the container, which has expired if the days are negative. */
    String containerSas(String permissions, int days) {
        return signer().getBlobContainerClient(CONTAINER)
                .generateSas(
                        new BlobServiceSasSignatureValues(inDays(days), BlobContainerSasPermission.parse(permissions)));
    }

    private static OffsetDateTime inDays(int days) {
        return OffsetDateTime.now(ZoneOffset.UTC).plusDays(days);
    }

    private BlobServiceClient signer() {
        return new BlobServiceClientBuilder()
                .endpoint(endpoint())
                .credential(new StorageSharedKeyCredential(ACCOUNT, KEY))
                .httpClient(request -> Mono.error(new AssertionError("this client only signs")))
                .buildClient();
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port + "/" + ACCOUNT;
    }

    /** Returns the source of credentials that has the account's key. */
    public String credentials() {
        return "file:" + home.resolve("key");
    }

    public CloudStoreSettings access() {
        return CloudStoreSettings.pathStyle(Optional.of(endpoint()), Optional.empty(), Optional.of(credentials()));
    }

    private String output() {
        try {
            return Files.readString(home.resolve("out"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends the process without warning. */
    public void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        kill();
    }
}
