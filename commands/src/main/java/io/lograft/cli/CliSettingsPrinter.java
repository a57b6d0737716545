package io.lograft.cli;

import io.lograft.client.Operations;
import java.util.List;
import java.util.Map;

/** Prints settings for the CLI's topic and broker commands. */
public final class CliSettingsPrinter {
    private CliSettingsPrinter() {}

    public static TextTable table(List<Operations.Setting> settings) {
        TextTable table = new TextTable("SETTING", "VALUE", "SOURCE");
        settings.forEach(setting ->
                table.row(setting.name(), setting.value().isEmpty() ? "-" : setting.value(), setting.source()));
        return table;
    }

    public static void noteTimes(CliContext context, Map<String, String> configs) {
        SettingTimeNotes.of(configs).forEach(note -> context.err().println("note: " + note));
    }
}
