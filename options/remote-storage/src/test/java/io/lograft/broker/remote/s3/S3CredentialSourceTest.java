package io.lograft.broker.remote.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.cloud.CloudCallLimits;
import io.lograft.broker.remote.cloud.StubServer;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkSystemSetting;

/** Each source of credentials signs requests. A stub on loopback stands for every service that issues them. */
final class S3CredentialSourceTest {
    @RegisterExtension
    final StubServer s3 = new StubServer();

    @RegisterExtension
    final StubServer issuer = new StubServer();

    @RegisterExtension
    final ChangedProperties properties = new ChangedProperties();

    @TempDir
    Path directory;

    private final Map<String, String> environment = new HashMap<>();
    private ObjectStore store;

    @BeforeEach
    void replaceEveryDefaultAddress() {
        environment.put("AWS_ENDPOINT_URL_STS", issuer.address());
        environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", issuer.address());
        properties.set("aws.endpointUrl", issuer.address());
        properties.set(SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT.property(), issuer.address());
        properties.set(SdkSystemSetting.AWS_CONTAINER_SERVICE_ENDPOINT.property(), issuer.address());
        properties.set(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI.property(), issuer.address() + "/task");
        properties.set(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI.property(), "/task");
    }

    private void open(String source) {
        CloudStoreSettings access =
                CloudStoreSettings.pathStyle(Optional.of(s3.address()), Optional.empty(), Optional.of(source));
        store = new S3Store(
                BucketAddress.at("s3://history", access),
                environment,
                AwsClients.http(Optional.empty()),
                CloudCallLimits.CALL_MAX);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void assertSignsWith(String id, String token) throws ObjectStoreException {
        s3.answers(200, "x");
        store.get("a");
        assertThat(s3.requests.getLast().headers().getFirst("Authorization")).contains("Credential=" + id + "/");
        assertThat(s3.requests.getLast().headers().getFirst("x-amz-security-token"))
                .isEqualTo(token);
    }

    @Test
    void aFileIsReadAgainWhenItChanges() throws Exception {
        Path file = directory.resolve("keys");
        open("file:" + file);
        assertThatThrownBy(() -> store.get("a")).hasMessageEndingWith(file + " does not exist");

        Files.writeString(file, "first:secret");
        assertSignsWith("first", null);
        Files.writeString(file, "other:secret");
        assertSignsWith("other", null);
    }

    @Test
    void aDirectoryHasAFileForEachValue() throws Exception {
        Files.writeString(directory.resolve("AWS_ACCESS_KEY_ID"), "mounted\n");
        Files.writeString(directory.resolve("AWS_SECRET_ACCESS_KEY"), "secret\n");
        Files.createDirectory(directory.resolve("..data"));
        open("file:" + directory);

        assertSignsWith("mounted", null);
    }

    @Test
    void noOtherSourceIsTriedIfTheNamedOneIsEmpty() throws ObjectStoreException {
        properties.set("aws.accessKeyId", "stranger");
        properties.set("aws.secretAccessKey", "secret");
        open("environment");

        assertThatThrownBy(() -> store.get("a"))
                .hasMessageEndingWith(
                        "remote.storage.credentials=environment: the variable AWS_ACCESS_KEY_ID is not set");

        environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "own", "AWS_SECRET_ACCESS_KEY", "secret"));
        assertSignsWith("own", null);
    }

    @Test
    void aWebIdentityIsExchangedAgainWithItsNewTokenBeforeTheKeysExpire() throws Exception {
        Path token = useWebIdentity();
        issuer.answers(200, assumedRole("brief", Duration.ofSeconds(50)));
        issuer.answers(200, assumedRole("lasting", Duration.ofHours(12)));

        assertSignsWith("brief", "session");
        Files.writeString(token, "renewed\n");
        assertSignsWith("lasting", "session");
        assertSignsWith("lasting", "session");

        assertThat(issuer.requests).hasSize(2);
        assertThat(issuer.requests.get(0).body()).contains("RoleArn=brokers", "WebIdentityToken=hunter22");
        assertThat(issuer.requests.get(1).body()).contains("WebIdentityToken=renewed");
    }

    @Test
    void aRefusedWebIdentityIsNamed() throws IOException {
        useWebIdentity();
        issuer.answers(
                403,
                "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not trusted</Message></Error></ErrorResponse>");

        assertThatThrownBy(() -> store.get("a"))
                .hasMessageContaining("no credentials from remote.storage.credentials=web-identity: not trusted");
    }

    private Path useWebIdentity() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "hunter22");
        environment.putAll(Map.of("AWS_ROLE_ARN", "brokers", "AWS_WEB_IDENTITY_TOKEN_FILE", token.toString()));
        open("web-identity");
        return token;
    }

    private static String assumedRole(String id, Duration life) {
        return """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult>
                  <Credentials><AccessKeyId>%s</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
                    <SessionToken>session</SessionToken><Expiration>%s</Expiration></Credentials>
                </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""".formatted(id, after(life));
    }

    @Test
    void aContainerAsksItsAgent() throws ObjectStoreException {
        open("container");
        issuer.answers(200, issued("task"));

        assertSignsWith("task", "session");
        assertThat(issuer.requests).map(StubServer.Seen::line).containsExactly("GET /task");
    }

    @Test
    void anInstanceAsksForItsRole() throws ObjectStoreException {
        open("instance");
        issuer.answers(200, "pass");
        issuer.answers(200, "brokers");
        issuer.answers(200, issued("machine"));

        assertSignsWith("machine", "session");
        assertThat(issuer.requests.getLast().line()).endsWith("/brokers");
        assertThat(issuer.requests.getLast().headers().getFirst("x-aws-ec2-metadata-token"))
                .isEqualTo("pass");
    }

    @ParameterizedTest
    @ValueSource(strings = {"container", "instance"})
    void aServiceThatIsDownIsNamed(String source) {
        open(source);
        issuer.stop();

        assertThatThrownBy(() -> store.get("a"))
                .hasMessageContaining("no credentials from remote.storage.credentials=" + source);
    }

    @ParameterizedTest
    @ValueSource(strings = {"web-identity", "container", "instance"})
    void aRedirectOfTheServiceIsNamedAndNotFollowed(String source) throws IOException {
        if (source.equals("web-identity")) {
            useWebIdentity();
        } else {
            open(source);
        }
        issuer.balancer.redirect(".*", 307, s3.address());
        s3.answers(200, issued("elsewhere"));

        assertThatThrownBy(() -> store.get("a"))
                .hasMessageContaining("no credentials from remote.storage.credentials=" + source)
                .message()
                .containsPattern("\\b307\\b");
        assertThat(s3.requests).isEmpty();
    }

    private static String issued(String id) {
        return """
                {"AccessKeyId": "%s", "SecretAccessKey": "secret", "Token": "session", "Expiration": "%s"}
                """.formatted(id, after(Duration.ofHours(12)));
    }

    private static Instant after(Duration life) {
        return Instant.now().plus(life).truncatedTo(ChronoUnit.SECONDS);
    }
}
