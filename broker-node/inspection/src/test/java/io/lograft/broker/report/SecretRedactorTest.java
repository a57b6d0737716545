package io.lograft.broker.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretRedactorTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "settings: a=1, ssl.key.password=hunter22, b=2",
                "AWS_SECRET_ACCESS_KEY=hunter22",
                "aws_secret_access_key = hunter22",
                "http-outgoing-0 >> X-Amz-Security-Token: IQo/hunter22==",
                "headers={x-amz-security-token:hunter22}",
                "x-aws-ec2-metadata-token: hunter22",
                "Authorization: AWS4-HMAC-SHA256 Credential=hunter22/20260101/us-east-1/s3/aws4_request",
                "<SecretAccessKey>hunter22</SecretAccessKey><SessionToken>hunter22</SessionToken>",
                "remote.storage.credentials=id:hunter22",
                "AZURE_STORAGE_KEY=hunter22",
                "AZURE_STORAGE_SAS_TOKEN=sp=r&sig=hunter22",
                "AccountName=acme;AccountKey=hunter22==;EndpointSuffix=core.windows.net",
                "BlobEndpoint=https://acme;SharedAccessSignature=sp=r&sig=hunter22",
                "GET /history/a?sp=r&sig=hunter22%2Bhunter22 HTTP/1.1",
                "Authorization: SharedKey acme:hunter22=",
                "IDENTITY_HEADER=hunter22",
                "X-IDENTITY-HEADER: hunter22",
                "grant_type=client_credentials&client_assertion=eyJhbGciOiJIUzI1.hunter22.c2ln",
                "basic.auth.user.info=bob:hunter22",
                "sasl.jaas.config=ScramLoginModule required username=bob pw=hunter22;",
                "required username=\"bob\" password=\"two hunter22\";",
                "required password='two hunter22';",
                "{\"client_secret\": \"hunter22\"}",
                "client_id=\"password=\\\"hunter22\\\"\"",
                "cannot reach https://bob:hunter22@registry:8081/schemas",
                "cannot reach https://bob:a@hunter22@registry:8081/schemas",
                "https://idp/keys?sig=hunter22 does not answer",
                "authorization: Bearer hunter22",
                "refused eyJhbGciOiJIUzI1.hunter22.c2ln",
                "-----BEGIN EC PRIVATE KEY-----\nhunter22\n-----END EC PRIVATE KEY-----"
            })
    void aSecretIsKnownByItsForm(String text) {
        assertThat(SecretRedactor.PATTERNS_ONLY.redact(text))
                .doesNotContain("hunter22")
                .contains(SecretRedactor.HIDDEN);
    }

    @Test
    void theValueOfASecretSettingIsHiddenWhereverItStands() {
        SecretRedactor secrets = new SecretRedactor(Map.of("storage.secret.key", "one, two", "log.dirs", "/data"));
        assertThat(secrets.redact("/data: 'one, two' was refused")).isEqualTo("/data: '[hidden]' was refused");
        assertThat(secrets.ofSetting("ssl.key.password", "x")).isEqualTo(SecretRedactor.HIDDEN);
        assertThat(secrets.ofSetting("ssl.key.password", "")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"environment", "instance", "file:/etc/lograft/s3"})
    void theSourceOfCredentialsIsNoSecret(String source) {
        SecretRedactor secrets = new SecretRedactor(Map.of("remote.storage.credentials", source));
        String text = "no credentials from remote.storage.credentials=" + source;

        assertThat(secrets.ofSetting("remote.storage.credentials", source)).isEqualTo(source);
        assertThat(secrets.redact(text)).isEqualTo(text);
    }

    @Test
    void otherTextStays() {
        String text = "wrong password: user bob; listeners=grpc://host:7400,http://host:7402 key=a\n";
        assertThat(SecretRedactor.PATTERNS_ONLY.redact(text)).isEqualTo(text);
    }
}
