package io.lograft.cli.apply.file;

import io.lograft.broker.service.policy.TopicPolicy;
import io.lograft.cli.TypoSuggester;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.AmbiguousValueException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads the settings of the cluster, a topic or a queue, and checks them against the brokers' table of settings. */
final class DeclaredSettingParser {
    private DeclaredSettingParser() {}

    static SortedMap<String, Declarations.Value> parse(DeclaredSettings kind, Map<String, YamlNode.Member> members) {
        SortedMap<String, Declarations.Value> values = new TreeMap<>();
        members.forEach((written, member) -> {
            FilePosition position = member.position();
            String key = kind == DeclaredSettings.CLUSTER ? SettingTable.brokerKey(written) : written;
            if (!kind.isDeclarable(key)) {
                throw position.mistake(whyNotDeclarable(kind, key));
            }
            String value = checked(kind.table().get(key), key, text(key, member.value()), position);
            Declarations.Value former = values.put(key, new Declarations.Value(position, value));
            if (former != null) {
                throw position.mistake(written + " is the same setting as that at " + former.position());
            }
        });
        return values;
    }

    private static String whyNotDeclarable(DeclaredSettings kind, String key) {
        Setting<?> known = kind.table().get(key);
        Optional<String> inPlace = kind.table().entrySet().stream()
                .filter(other -> kind.isDeclarable(other.getKey()) && isOtherName(other.getValue(), key))
                .map(Map.Entry::getKey)
                .findFirst();
        if (inPlace.isPresent()) {
            return "write " + inPlace.get() + " here instead of " + key;
        }
        if (known != null) {
            return kind == DeclaredSettings.CLUSTER && known.isInFile()
                    ? key + " cannot be changed while brokers run; set it in each broker's file"
                    : key + " is set by the brokers, and does not belong in a file";
        }
        return "there is no " + kind.name().toLowerCase(Locale.ROOT) + " setting '" + key + "'"
                + TypoSuggester.nearest(key, kind.table().keySet())
                        .map(meant -> "; did you mean '" + meant + "'?")
                        .orElse("");
    }

    private static boolean isOtherName(Setting<?> setting, String key) {
        Setting.Keys keys = setting.keys();
        return !key.isEmpty()
                && List.of(keys.broker(), keys.topic(), keys.group(), keys.hours())
                        .contains(key);
    }

    /** A list stands for its values with commas between them, as in {@code cleanup.policy: [compact, delete]}. */
    private static String text(String key, YamlNode value) {
        return value instanceof YamlNode.Items list
                ? list.values().stream().map(item -> item.text(key)).collect(Collectors.joining(","))
                : value.text(key);
    }

    private static String checked(Setting<?> setting, String key, String written, FilePosition position) {
        boolean mayBeEmpty =
                setting.values().hasEmptyValue() || setting.equals(QueueSettingTable.SHARE_DEAD_LETTER_TOPIC);
        if (written.isBlank() && !mayBeEmpty) {
            throw position.mistake(key + " is empty; leave it out to get the default");
        }
        // The table of settings takes any text for a policy, whose own settings know the syntax.
        Setting<?> strict = TopicPolicy.SETTINGS.stream()
                .filter(rule -> rule.key().equals(key))
                .findFirst()
                .orElse(setting);
        try {
            var unused = strict.read(written);
        } catch (AmbiguousValueException ambiguous) {
            throw position.mistake(
                    key + " is '" + TopicNameAndConfigValidator.abbreviate(written) + "': " + ambiguous.getMessage());
        } catch (IllegalArgumentException refused) {
            throw position.mistake(key + " is '" + TopicNameAndConfigValidator.abbreviate(written) + "', allowed is "
                    + setting.allowed());
        }
        if (setting.isAdjusted(written)) {
            throw position.mistake(
                    key + "=" + written + " is beyond what Lograft supports; the limit is " + setting.plain(written));
        }
        return setting.plain(written);
    }
}
