package io.lograft.cli.apply.file;

import io.lograft.cli.TypoSuggester;
import io.lograft.cli.apply.model.FilePosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** A map of a file whose keys are fixed, such as a topic. An unknown key is a mistake, and a null counts as left out. */
final class YamlFields {
    private final FilePosition position;
    private final String what;
    private final Map<String, YamlNode.Member> members;

    /** {@code what} names the map in messages, such as "a topic". */
    YamlFields(YamlNode node, String what, List<String> keys) {
        this.position = node.position();
        this.what = what;
        this.members = node.members(what);
        members.forEach((key, member) -> {
            // Such keys hold anchors and the notes of other tools, as in Docker Compose.
            if (!keys.contains(key) && !key.startsWith("x-")) {
                throw member.position()
                        .mistake(what + " has no field '" + key + "'; "
                                + TypoSuggester.nearest(key, keys)
                                        .map(meant -> "did you mean '" + meant + "'?")
                                        .orElse("its fields are " + String.join(", ", keys)));
            }
        });
    }

    FilePosition position() {
        return position;
    }

    Optional<YamlNode> find(String key) {
        return Optional.ofNullable(members.get(key))
                .map(YamlNode.Member::value)
                .filter(value -> !(value instanceof YamlNode.Absent));
    }

    boolean has(String key) {
        return find(key).isPresent();
    }

    String text(String key) {
        if (!members.containsKey(key)) {
            throw position.mistake(what + " needs the field '" + key + "'");
        }
        YamlNode.Member member = members.get(key);
        String text = member.value().text(key);
        if (text.isEmpty()) {
            throw member.position().mistake(key + " is empty");
        }
        return text;
    }

    Optional<String> optionalText(String key) {
        return has(key) ? Optional.of(text(key)) : Optional.empty();
    }

    /** Returns a whole number from 1 to {@code max}. */
    OptionalInt count(String key, int max) {
        if (!has(key)) {
            return OptionalInt.empty();
        }
        String text = text(key);
        long number = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
        if (number < 1 || number > max) {
            throw members.get(key)
                    .position()
                    .mistake(key + " is '" + text + "', and must be a whole number from 1 to " + max);
        }
        return OptionalInt.of((int) number);
    }

    List<YamlNode> items(String key) {
        return find(key).map(value -> value.items(key)).orElse(List.of());
    }

    /** Returns a list of names. A name may have a comma, so {@code a, b} without brackets would be taken for one. */
    List<YamlNode> names(String key) {
        if (find(key).orElse(null) instanceof YamlNode.Scalar one && one.text().contains(",")) {
            throw one.position()
                    .mistake(key + " has a comma, but is no list; write [" + one.text()
                            + "], with quotes around a name that has a comma");
        }
        return items(key);
    }

    /** Returns a field whose absence widens a right, so that a variable without a value must not leave it out. */
    Optional<String> textIfNamed(String key) {
        return members.containsKey(key) ? Optional.of(text(key)) : Optional.empty();
    }

    /** Returns a map whose keys are not fixed, such as settings. */
    Map<String, YamlNode.Member> members(String key) {
        return find(key).map(value -> value.members(key)).orElse(Map.of());
    }
}
