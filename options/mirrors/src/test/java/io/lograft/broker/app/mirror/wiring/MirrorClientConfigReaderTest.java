package io.lograft.broker.app.mirror.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.metadata.command.Mirror;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorClientConfigReaderTest {
    @TempDir
    Path root;

    @Test
    void onlyFilesOfTheDirectoryCanBeNamed() throws IOException {
        Path directory = Files.createDirectory(root.resolve("mirrors"));
        Files.writeString(directory.resolve("old.properties"), "security.protocol=SSL\n");
        Path outside = Files.writeString(root.resolve("other.properties"), "a=b\n");
        MirrorClientConfigReader files = new MirrorClientConfigReader(Optional.of(directory.toString()));

        assertThat(files.read(source("old.properties"))).containsExactly(Map.entry("security.protocol", "SSL"));
        assertThat(files.read(source(""))).isEmpty();
        for (String name : List.of("../other.properties", outside.toString(), "..", "absent")) {
            assertThatThrownBy(() -> files.read(source(name))).hasMessageContaining("mirror.config.dir");
        }
        assertThatThrownBy(() -> new MirrorClientConfigReader(Optional.empty()).read(source("old.properties")))
                .hasMessageContaining("Set mirror.config.dir");
    }

    @Test
    void theFileIsUtf8() throws IOException {
        String text = "security.protocol = SSL \r\n\r\nssl.key.password=gr\u00fcn";
        Files.writeString(root.resolve("old"), "\ufeff" + text);
        assertThat(read("old")).isEqualTo(Map.of("security.protocol", "SSL", "ssl.key.password", "gr\u00fcn"));

        Files.writeString(root.resolve("old"), text, StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> read("old")).hasMessageStartingWith("old cannot be used: line 3 is not UTF-8 text");
    }

    @Test
    void aKeyStoreIsFoundBesideTheFile() throws IOException {
        Files.writeString(root.resolve("old"), "security.protocol=SSL\nssl.keystore.location=service.p12");
        assertThatThrownBy(() -> read("old")).hasMessageContaining("ssl.keystore.location names no file");

        Path store = Files.write(root.resolve("service.p12"), new byte[] {0x30, (byte) 0x82, 0, 1});
        assertThat(read("old")).containsEntry("ssl.keystore.location", store.toString());
        assertThatThrownBy(() -> read("service.p12")).hasMessageContaining("is not UTF-8 text");
    }

    @ParameterizedTest
    @CsvSource({"a.keytab, DIR/a.keytab", "FILE:a.keytab, DIR/a.keytab", "/a.keytab, /a.keytab", "FILE:/a, FILE:/a"})
    void onlyARelativeKeytabIsLookedForBesideTheFile(String written, String meant) throws IOException {
        String entry = "com.sun.security.auth.module.Krb5LoginModule required keyTab=\"%s\";";
        Files.writeString(root.resolve("old"), "sasl.jaas.config=" + entry.formatted(written));

        assertThat(read("old"))
                .containsEntry("sasl.jaas.config", entry.formatted(meant.replace("DIR", root.toString())));
    }

    private Map<String, String> read(String name) {
        return new MirrorClientConfigReader(Optional.of(root.toString())).read(source(name));
    }

    private static Mirror.Source source(String file) {
        return new Mirror.Source("127.0.0.1:1", file, "", "");
    }
}
