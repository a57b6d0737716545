package io.lograft.broker.remote.s3;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Parses S3 credentials from the formats that tools produce: an AWS profile file, shell variables, properties, JSON,
 * the AWS console's CSV file, or one line {@code ID:SECRET}.
 */
final class S3CredentialsParser {
    /** The parts of credentials. */
    enum Part {
        ID,
        SECRET,
        TOKEN;

        /** Ignores case, punctuation and a leading "aws". */
        static Optional<Part> named(String name) {
            return switch (name.toLowerCase(Locale.ROOT).replaceAll("^\\W*aws|[^a-z]", "")) {
                case "accesskeyid", "accesskey" -> Optional.of(ID);
                case "secretaccesskey", "secretkey" -> Optional.of(SECRET);
                case "sessiontoken", "securitytoken" -> Optional.of(TOKEN);
                default -> Optional.empty();
            };
        }
    }

    private static final String DEFAULT_PROFILE = "default";
    private static final Pattern PROFILE = Pattern.compile("\\[\\s*(?:profile\\s+)?([^\\]]*?)\\s*].*");
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i:export\\s+|set\\s+|\\$env:)?+([^=:]+?)\\s*[=:]\\s*(.*?)(?:\\s+[#;].*)?");
    private static final Pattern QUOTED = Pattern.compile("[\"'\u201c\u201e\u2018](.*)[\"'\u201d\u201c\u2019]");

    /** Spreadsheets choose the separator by the user's language. */
    private static final String SEPARATOR = "[,;\t]";

    /** A spreadsheet's empty row, or its line that names the separator. */
    private static final Pattern NO_ROW = Pattern.compile("[,;\\s]*|sep=.?");

    private S3CredentialsParser() {}

    /** The parts that the text has. */
    static Map<Part, String> parse(String content) {
        String text = content.strip();
        if (text.startsWith("{")) {
            return fromJson(text);
        }
        List<String> lines = text.lines()
                .map(String::strip)
                .map(line -> line.replaceFirst("(?i)^set\\s+\"(.*)\"$", "$1"))
                .filter(line -> !NO_ROW.matcher(line).matches() && !line.startsWith("#") && !line.startsWith(";"))
                .toList();
        Map<Part, String> parts = fromAssignments(lines);
        if (parts.isEmpty() && lines.size() == 2) {
            addColumns(parts, lines.get(0).split(SEPARATOR, -1), lines.get(1).split(SEPARATOR, -1));
        } else if (parts.isEmpty() && lines.size() == 1) {
            addColumns(
                    parts, new String[] {"accessKey", "secretKey"}, lines.get(0).split(":", 2));
        }
        return parts;
    }

    private static Map<Part, String> fromJson(String text) {
        Map<Part, String> parts = new HashMap<>();
        try {
            addMembers(parts, JsonParser.parseString(text).getAsJsonObject());
        } catch (JsonParseException malformed) {
            throw SdkClientException.create("its JSON is malformed");
        }
        return parts;
    }

    private static void addMembers(Map<Part, String> parts, JsonObject object) {
        for (Map.Entry<String, JsonElement> member : object.entrySet()) {
            if (member.getValue().isJsonObject()) {
                addMembers(parts, member.getValue().getAsJsonObject());
            } else if (member.getValue().isJsonPrimitive()) {
                add(parts, member.getKey(), member.getValue().getAsString());
            }
        }
    }

    /** Returns the credentials of the default profile, or of the only profile that has any. */
    private static Map<Part, String> fromAssignments(List<String> lines) {
        Map<String, Map<Part, String>> profiles = new HashMap<>();
        String profile = DEFAULT_PROFILE;
        for (String line : lines) {
            Matcher heading = PROFILE.matcher(line);
            Matcher assignment = ASSIGNMENT.matcher(line);
            if (heading.matches()) {
                profile = heading.group(1);
            } else if (assignment.matches()) {
                add(
                        profiles.computeIfAbsent(profile, name -> new HashMap<>()),
                        assignment.group(1),
                        assignment.group(2));
            }
        }
        profiles.values().removeIf(Map::isEmpty);
        if (profiles.size() > 1 && !profiles.containsKey(DEFAULT_PROFILE)) {
            throw SdkClientException.create("it has several profiles, and none is named [default]");
        }
        return profiles.getOrDefault(
                DEFAULT_PROFILE, profiles.values().stream().findAny().orElseGet(HashMap::new));
    }

    private static void addColumns(Map<Part, String> parts, String[] names, String[] values) {
        for (int column = 0; column < Math.min(names.length, values.length); column++) {
            add(parts, names[column], values[column]);
        }
    }

    /** Ignores other names than those of parts, and empty values. */
    static void add(Map<Part, String> parts, String name, String text) {
        Matcher quoted = QUOTED.matcher(text.strip());
        String value = quoted.matches() ? quoted.group(1) : text.strip();
        Optional<Part> part = Part.named(name);
        if (part.isPresent() && !value.isEmpty() && !value.equals(parts.computeIfAbsent(part.get(), any -> value))) {
            throw SdkClientException.create("it has several different keys");
        }
    }
}
