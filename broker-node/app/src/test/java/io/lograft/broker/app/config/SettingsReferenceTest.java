package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds the shipped file, the reference and the code to the table of settings. {@code -Dlograft.rewrite=true} writes the first two. */
final class SettingsReferenceTest {
    /** These read or write other formats, in which some of the same words are keys. Old Raft logs are such a format. */
    private static final Set<String> OTHER_FORMATS = Set.of(
            "MetaPropertiesFile.java", "VoterIdentityFile.java", "KafkaListenerTranslator.java", "LegacySettings.java");

    @Test
    void theShippedFileFollowsFromTheTable() throws IOException {
        assertGenerated(Path.of("../../config/broker.properties"), SettingsReference.propertiesFile());
    }

    @Test
    void theReferenceFollowsFromTheTable() throws IOException {
        assertGenerated(Path.of("../../docs/reference/settings.md"), SettingsReference.page());
    }

    @Test
    void eachDefaultIsPlainAndEachDescriptionIsASentence() {
        for (Setting<?> setting : SettingTable.all()) {
            setting.defaultText().ifPresent(text -> {
                assertThat(setting.plain(text)).as(setting.key()).isEqualTo(text);
                assertThat(setting.allows(text)).as(setting.key()).isTrue();
            });
            assertThat(setting.description()).as(setting.key()).matches("[A-Z].*\\.");
        }
        assertThat(SettingTable.all()).extracting(Setting::key).doesNotHaveDuplicates();
    }

    @Test
    @Tag("lint")
    void theBrokerSpellsEachKeyInTheTableOnly() throws IOException {
        List<String> literals = Stream.of(SettingTable.ofBrokers(), SettingTable.ofTopics(), SettingTable.ofGroups())
                .flatMap(table -> table.keySet().stream())
                .filter(key -> key.contains("."))
                // Kafka's brokers have keys of the same names as some of these.
                .filter(key -> !SettingTable.ofTopics().containsKey(key)
                        || SettingTable.ofTopics().get(key).section() != SettingSection.COMPATIBILITY)
                .distinct()
                .map(key -> '"' + key + '"')
                .toList();
        Map<String, List<String>> places = new TreeMap<>();
        for (String module : List.of("../../raft-metadata", "..", "../../options")) {
            try (Stream<Path> files = Files.walk(Path.of(module))) {
                for (Path file : files.filter(path -> path.toString().matches(".*/src/main/java/.*\\.java"))
                        .toList()) {
                    String name = file.getFileName().toString();
                    String code = OTHER_FORMATS.contains(name) ? "" : Files.readString(file);
                    literals.stream()
                            .filter(code::contains)
                            .forEach(key -> places.computeIfAbsent(key, same -> new ArrayList<>())
                                    .add(name));
                }
            }
        }
        assertThat(places).hasSameSizeAs(literals);
        places.values().removeIf(files -> files.size() == 1 && files.getFirst().endsWith("SettingTable.java"));
        assertThat(places).as("keys that are spelled outside the table").isEmpty();
    }

    private static void assertGenerated(Path file, String text) throws IOException {
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.writeString(file, text);
        }
        assertThat(Files.readString(file))
                .as("%s; -Dlograft.rewrite=true rewrites it", file)
                .isEqualTo(text);
    }
}
