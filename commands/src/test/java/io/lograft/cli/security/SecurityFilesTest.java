package io.lograft.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Credentials;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityFilesTest {
    @TempDir
    Path root;

    @Test
    void secretsAreTheOwnersAloneAndARenewalKeepsWhatWasOpenedUp() throws IOException {
        CertificateAuthorityDirectory files = created();
        for (String secret : List.of("ca.key", "admin.key", "client.properties", "kcat.conf", "broker-1/tls.key")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(secret))))
                    .isEqualTo("rw-------");
        }
        Path key = Files.setPosixFilePermissions(
                root.resolve("broker-1/tls.key"), PosixFilePermissions.fromString("rw-r-----"));
        files.renew(Optional.empty(), false);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-r-----");
        assertThat(Certificates.hosts(
                        Pem.certificates(root.resolve("broker-1/tls.crt")).get(0)))
                .contains("host1", "fd00:0:0:0:0:0:0:1", "localhost");
    }

    @Test
    void aRenewalLeavesOutRemovedUsers() throws IOException {
        CertificateAuthorityDirectory files = created();
        for (String user : List.of("alice", "bob")) {
            CredentialFiles.own(files.user(user))
                    .writeKeyAndCertificate(files.issuer()
                            .user(
                                    user,
                                    CertificateIssuer.newKeys(),
                                    CertificateIssuer.Validity.lasting(CertificateAuthorityDirectory.USER_VALIDITY)));
        }
        files.markRemoved("bob");

        assertThat(files.renew(Optional.empty(), false))
                .contains(root.resolve("users/alice/tls.crt"))
                .doesNotContain(root.resolve("users/bob/tls.crt"));
    }

    @Test
    void stepsOutOfOrderWouldLockEverybodyOutAndAreRefused() throws IOException {
        CertificateAuthorityDirectory files = created();
        assertThatThrownBy(this::created).hasMessageContaining("has a CA already");
        assertThatThrownBy(() -> files.switchAuthority(Optional.empty(), false)).hasMessageContaining("--ca begin");
        files.addAuthority();
        assertThatThrownBy(files::addAuthority).hasMessageContaining("--ca switch");
        assertThatThrownBy(files::dropAuthority).hasMessageContaining("--ca switch");
        assertThatThrownBy(() -> files.user("../broker-1")).hasMessageContaining("cannot name a directory");
    }

    @ParameterizedTest
    @CsvSource({
        "rsa:2048, -traditional",
        "rsa:2048, ''",
        "ec -pkeyopt ec_paramgen_curve:P-256, -traditional",
        "ec -pkeyopt ec_paramgen_curve:P-384, -traditional"
    })
    @Tag("slow")
    void keysAreReadAsOpensslAndEditorsSaveThem(String kind, String form) throws Exception {
        openssl("req -x509 -nodes -text -subj /O=shop/CN=alice -keyout made.key -out tls.crt -newkey " + kind);
        openssl("pkey -in made.key -out tls.key " + form);
        Path key = root.resolve("tls.key");
        Files.writeString(key, "\ufeff" + Files.readString(key).replace("\n", "\r\n"));

        assertThat(Certificates.commonName(
                        TlsFiles.read(root.resolve("tls.crt"), key).certificate()))
                .isEqualTo("alice");

        openssl("pkey -in made.key -out tls.key -aes128 -passout pass:secret " + form);
        assertThatThrownBy(() -> TlsFiles.read(root.resolve("tls.crt"), key)).hasMessageContaining("has a password");
        openssl("x509 -in tls.crt -outform DER -out ca.crt");
        assertThatThrownBy(() -> Credentials.of(root)).hasMessageContaining("openssl converts DER");
    }

    private void openssl(String line) throws Exception {
        Process process = new ProcessBuilder(("openssl " + line).strip().split(" ", -1))
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
    }

    private CertificateAuthorityDirectory created() throws IOException {
        CertificateAuthorityDirectory files = new CertificateAuthorityDirectory(root);
        files.create(
                CertificateCommands.hostsByBroker(List.of("1@host1:7401", " 1@[fd00::1]")),
                CertificateAuthorityDirectory.VALIDITY);
        return files;
    }
}
