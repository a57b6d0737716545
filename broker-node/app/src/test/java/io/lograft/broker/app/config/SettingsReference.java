package io.lograft.broker.app.config;

import io.lograft.metadata.setting.HiddenSettings;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Writes {@code config/broker.properties} and {@code docs/reference/settings.md} from the table of settings. */
final class SettingsReference {
    private static final int LINE_CHARS_MAX = 120;

    private static final String FILE_HEAD = """
        # The keys of a Lograft broker, with their defaults. To change one, remove the "#" before it.
        # docs/reference/settings.md has the allowed values.
        #
        # You can also set a key in the environment (LOGRAFT_BROKER_ID=1 for broker.id=1) or on the command line
        # (bin/lograft broker start --set broker.id=1). The command line overrides the environment, and the environment
        # overrides this file. An unknown key or a bad value stops the start.
        #
        # Times and sizes may have a unit: 30s, 15min, 12h, 7d; 512KB, 10MB, 1GB (powers of 1024).
        """;

    private static final String PAGE_HEAD = """
        # Settings

        This page lists the settings of brokers, topics and groups. [Configure a broker](../book/configuration.md)
        shows how to set them for a broker, and [Topics and partitions](../book/topics.md#change-a-topics-settings) for a topic.

        - A topic's own value overrides the broker's.
        - You can change the settings of topics and groups at run time.
        - A change of a broker's setting needs a restart, unless its row says "at run time". Change those with
          `lograft broker config --set`, for one broker or for all.
        - A time or a size may have a unit: `30s`, `15min`, `12h`, `7d`; `512KB`, `10MB`, `1GB` (powers of 1024).
        - A value with two meanings is refused: `6M` as a time (write `6min` or `180d`), `600.000` or `86.400s`, and `100Mb/s`.
        """;

    private SettingsReference() {}

    static String propertiesFile() {
        StringBuilder file = new StringBuilder(FILE_HEAD);
        for (SettingSection section : SettingSection.values()) {
            List<Setting<?>> settings =
                    settingsOf(section).stream().filter(Setting::isInFile).toList();
            if (!settings.isEmpty()) {
                file.append("\n# ---- ").append(section.title()).append(" ----\n");
            }
            for (Setting<?> setting : settings) {
                String topic = setting.topicKey().isEmpty() ? "" : " Topic key: " + setting.topicKey() + ".";
                file.append('\n').append(comment(setting.description() + topic));
                file.append('#')
                        .append(setting.key())
                        .append('=')
                        .append(setting.defaultText().orElse(""))
                        .append('\n');
            }
        }
        return file.toString();
    }

    static String page() {
        StringBuilder page = new StringBuilder(PAGE_HEAD);
        for (SettingSection section : SettingSection.values()) {
            page.append("\n## ").append(section.title()).append("\n\n");
            page.append("| Key | Description | Default | Type and allowed values |\n|---|---|---|---|\n");
            for (Setting<?> setting : settingsOf(section)) {
                List<String> cells =
                        List.of(keys(setting), text(setting.description()), defaultOf(setting), allowed(setting));
                page.append("| ").append(String.join(" | ", cells)).append(" |\n");
            }
        }
        return page.toString();
    }

    private static List<Setting<?>> settingsOf(SettingSection section) {
        return SettingTable.all().stream()
                .filter(setting -> setting.section() == section && !HiddenSettings.has(setting.key()))
                .toList();
    }

    private static String comment(String text) {
        StringBuilder lines = new StringBuilder();
        StringBuilder line = new StringBuilder("#");
        for (String word : text.split(" ", -1)) {
            if (line.length() + 1 + word.length() > LINE_CHARS_MAX) {
                lines.append(line).append('\n');
                line = new StringBuilder("#");
            }
            line.append(' ').append(word);
        }
        return lines.append(line).append('\n').toString();
    }

    private static String keys(Setting<?> setting) {
        Setting.Keys keys = setting.keys();
        String change = switch (setting.change()) {
            case AT_START, AT_START_AND_ANNOUNCED -> "";
            case AT_RUN_TIME -> " (at run time)";
            case FOR_ALL_BROKERS -> " (at run time, for all brokers)";
            case ONLY_AT_RUN_TIME -> " (at run time only)";
        };
        List<String> lines = new ArrayList<>();
        add(lines, "", keys.broker(), change);
        add(lines, "in Kafka: ", keys.kafka(), "");
        add(lines, "topic: ", keys.topic(), "");
        add(lines, "group: ", keys.group(), "");
        return String.join("<br>", lines);
    }

    private static void add(List<String> lines, String before, String key, String after) {
        if (!key.isEmpty()) {
            lines.add(before + '`' + key + '`' + after);
        }
    }

    private static String defaultOf(Setting<?> setting) {
        return setting.defaultText()
                .map(text -> text.isEmpty() ? "empty" : '`' + text + '`')
                .orElse(
                        setting.keys().hours().isEmpty()
                                ? "not set"
                                : "from `" + setting.keys().hours() + '`');
    }

    /** The head of the page explains the units once. */
    private static String allowed(Setting<?> setting) {
        return setting.values().type().name().toLowerCase(Locale.ROOT) + ": "
                + text(setting.allowed()
                        .replaceFirst(" \\((\\w+), or with a unit[^)]*\\)", " ($1)")
                        .replaceAll("; a value (below|above) (\\d+) is \\w+ to that", ". Values $1 $2 count as $2"));
    }

    /** Commands become code, and other signs of Markdown are escaped. */
    private static String text(String plain) {
        return plain.replaceAll("[*_|<]", "\\\\$0").replace('"', '`');
    }
}
