package io.lograft.cli.apply.file;

import io.lograft.cli.apply.model.FilePosition;
import java.util.List;
import java.util.Map;

/** A value of a YAML or JSON file, with its line. Aliases and merge keys are already resolved. */
sealed interface YamlNode {
    FilePosition position();

    /** A scalar as it was typed, so {@code no} is not a boolean and {@code 1.10} is not a number. */
    record Scalar(FilePosition position, String text) implements YamlNode {}

    /** A missing value, {@code ~} or {@code null}. */
    record Absent(FilePosition position) implements YamlNode {}

    /** A list. */
    record Items(FilePosition position, List<YamlNode> values) implements YamlNode {}

    /** A map, in the order of the file. */
    record Mapping(FilePosition position, Map<String, Member> members) implements YamlNode {}

    /** A value in a map, with the position of its key. */
    record Member(FilePosition position, YamlNode value) {}

    /** Returns the text of a scalar. {@code what} names the value in the message for any other node. */
    default String text(String what) {
        return switch (this) {
            case Scalar scalar -> scalar.text();
            case Absent _ -> throw position().mistake(what + " has no value; if it is the word null, put it in quotes");
            case Items _ -> throw position().mistake(what + " must be one value, and not a list");
            case Mapping _ ->
                throw position()
                        .mistake(
                                what + " must be one value, and not a map; a colon with a space after it needs quotes");
        };
    }

    /** Returns the values of a list. A scalar counts as a list of one. */
    default List<YamlNode> items(String what) {
        return switch (this) {
            case Items items -> items.values();
            case Scalar _ -> List.of(this);
            case Absent _ -> List.of();
            case Mapping _ -> throw position().mistake(what + " must be a list; begin each entry with '- '");
        };
    }

    /** Returns the members of a map. */
    default Map<String, Member> members(String what) {
        return switch (this) {
            case Mapping mapping -> mapping.members();
            case Absent _ -> Map.of();
            case Scalar _, Items _ -> throw position().mistake(what + " must be a map, with entries like 'key: value'");
        };
    }
}
