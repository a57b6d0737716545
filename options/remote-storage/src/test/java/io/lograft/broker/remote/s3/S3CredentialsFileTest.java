package io.lograft.broker.remote.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

final class S3CredentialsFileTest {
    @TempDir
    Path directory;

    private AwsCredentials read(String text) throws IOException {
        return new S3CredentialsFile(Files.writeString(directory.resolve("keys"), text)).resolveCredentials();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[default]\naws_access_key_id = ID\naws_secret_access_key = a/b+c=\nregion = eu-west-1\n",
                "[old]\naws_access_key_id=X\naws_secret_access_key=Y\n[default]\naws_access_key_id=ID\naws_secret_access_key=a/b+c=",
                "\uFEFF; for Lograft\r\n[default]\r\naws_access_key_id=ID # new\r\naws_secret_access_key=a/b+c= \r\n",
                "ID:a/b+c=",
                "\uFEFFID:a/b+c= \r\n"
            })
    void keysAreOneLineOrTheDefaultProfile(String text) throws IOException {
        assertThat(read(text)).isEqualTo(AwsBasicCredentials.create("ID", "a/b+c="));
    }

    @Test
    void temporaryKeysHaveAToken() throws IOException {
        assertThat(read("[default]\naws_access_key_id=ID\naws_secret_access_key=S\naws_session_token=T=="))
                .isEqualTo(AwsSessionCredentials.create("ID", "S", "T=="));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                              | below [default]
            hunter22                                                        | below [default]
            AWS_ACCESS_KEY_ID=a~AWS_SECRET_ACCESS_KEY=hunter22              | below [default]
            {"accessKey":"a","secretKey":"hunter22"}                        | below [default]
            Access key ID,Secret access key~a,hunter22                      | below [default]
            [a]~aws_access_key_id=a~aws_secret_access_key=hunter22          | below [default]
            [default]~aws_access_key_id=a~aws_secret_access_key="hunter22"  | in quotes
            a:"hunter22"                                                    | in quotes
            a:hunter22 # new                                                | comment
            [default]~aws_access_key_id=hunter22 x~aws_secret_access_key=y  | has a space
            """)
    void aFileWithoutUsableKeysIsRefusedWithoutQuotingIt(String lines, String reason) {
        assertThatThrownBy(() -> read(lines.replace('~', '\n')))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @Test
    void theFilesOfADirectoryAreUtf8() throws IOException {
        Files.writeString(directory.resolve("AWS_ACCESS_KEY_ID"), "\ufeffID\r\n");
        Path secret = Files.writeString(directory.resolve("AWS_SECRET_ACCESS_KEY"), "\ufeffS\r\n");
        S3CredentialsFile files = new S3CredentialsFile(directory);
        assertThat(files.resolveCredentials()).isEqualTo(AwsBasicCredentials.create("ID", "S"));

        Files.writeString(secret, "S", StandardCharsets.UTF_16);
        assertThatThrownBy(files::resolveCredentials)
                .hasMessageContaining("AWS_SECRET_ACCESS_KEY: line 1 is not UTF-8 text");
    }
}
