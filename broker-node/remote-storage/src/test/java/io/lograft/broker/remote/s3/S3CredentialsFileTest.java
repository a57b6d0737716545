package io.lograft.broker.remote.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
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
                "; for Lograft\r\n[profile logs]\r\naws_access_key_id=ID # new\r\naws_secret_access_key=a/b+c=\r\n",
                "export AWS_ACCESS_KEY_ID=\"ID\"\nexport AWS_SECRET_ACCESS_KEY='a/b+c='\nexport AWS_SESSION_TOKEN=\n",
                "aws.accessKeyId=ID\naws.secretAccessKey=a/b+c=",
                "[default]\naccess_key = ID\nsecret_key = a/b+c=",
                "accessKey: ID\nsecretKey: a/b+c=",
                "{\"AccessKey\": {\"UserName\": \"u\", \"AccessKeyId\": \"ID\", \"SecretAccessKey\": \"a\\/b+c=\"}}",
                "{\"url\":\"http://localhost\",\"accessKey\":\"ID\",\"secretKey\":\"a/b+c=\",\"api\":\"s3v4\"}",
                "\uFEFFAccess key ID,Secret access key\r\nID,a/b+c=\r\n",
                "User name,Password,Access key ID,Secret access key\nu,,ID,a/b+c=",
                "sep=;\r\n\"Access key ID\";\"Secret access key\";\r\n\"ID\";\"a/b+c=\";\r\n;;\r\n",
                "Access key ID\tSecret access key\nID\ta/b+c=\n\t\n",
                "Access key ID,Secret access key\nID,a/b+c=\n,\n",
                "SET AWS_ACCESS_KEY_ID=ID\r\nset \"AWS_SECRET_ACCESS_KEY=a/b+c=\"\r\n",
                "$Env:AWS_ACCESS_KEY_ID=\"ID\"\r\n$Env:AWS_SECRET_ACCESS_KEY=\"a/b+c=\"\r\n",
                "aws_access_key_id\u00a0=\u00a0ID\naws_secret_access_key = \u201ca/b+c=\u201d\u00a0\n",
                "ID:a/b+c=\n"
            })
    void keysAreFoundInTheFormsThatToolsWrite(String text) throws IOException {
        assertThat(read(text)).isEqualTo(AwsBasicCredentials.create("ID", "a/b+c="));
    }

    @Test
    void temporaryKeysHaveAToken() throws IOException {
        assertThat(read("aws_access_key_id=ID\naws_secret_access_key=S\naws_session_token=T=="))
                .isEqualTo(AwsSessionCredentials.create("ID", "S", "T=="));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                              | must have aws_access_key_id and aws_secret_access_key
            hunter22                                        | must have
            secret_key=hunter22                             | must have
            {"secretKey": "hunter22                         | JSON is malformed
            [a]~secret_key=hunter22~[b]~secret_key=hunter23 | none is named [default]
            secret_key=hunter22~secret_key=hunter23         | several different keys
            access_key=hunter22 x~secret_key=y              | has a space
            """)
    void aFileWithoutUsableKeysIsRefusedWithoutQuotingIt(String lines, String reason) {
        assertThatThrownBy(() -> read(lines.replace('~', '\n')))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkIsNoPartOfAKey(String name) throws IOException {
        Charset charset = Charset.forName(name);
        Path file = Files.writeString(directory.resolve("keys"), "\ufeffID:S\r\n", charset);
        Files.writeString(directory.resolve("AWS_ACCESS_KEY_ID"), "\ufeffID\r\n", charset);
        Files.writeString(directory.resolve("AWS_SECRET_ACCESS_KEY.txt"), "\ufeffS\r\n", charset);

        assertThat(new S3CredentialsFile(file).resolveCredentials())
                .isEqualTo(new S3CredentialsFile(directory).resolveCredentials())
                .isEqualTo(AwsBasicCredentials.create("ID", "S"));
    }
}
