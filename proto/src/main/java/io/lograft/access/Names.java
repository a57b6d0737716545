package io.lograft.access;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Validates user and role names, and converts between names and ACL principals. */
public final class Names {
    public static final String USER = "User:";
    public static final String ROLE = "Role:";
    /** Begins the name of a role's member that is a group in the users' tokens. ACLs cannot name a group. */
    public static final String GROUP = "Group:";
    /** In a rule: every user, every host, or every resource of a type. */
    public static final String ANY = "*";
    /** The user name of an unauthenticated caller. */
    public static final String ANONYMOUS = "ANONYMOUS";

    private static final int LENGTH_MAX = 512;

    private Names() {}

    /** Returns {@code User:NAME} for a plain name. A principal is returned unchanged. */
    public static String principal(String name) {
        return name.startsWith(USER) || name.startsWith(ROLE) ? name : USER + name;
    }

    /** Returns the user name without any {@code User:} prefix. */
    public static String user(String written) {
        return written.startsWith(USER) ? written.substring(USER.length()) : written;
    }

    /** Throws IllegalArgumentException for a reserved or malformed name. */
    public static String checkUser(String name) {
        check("a user's name", name);
        if (name.equals(ANY) || name.equals(ANONYMOUS) || name.matches("broker-[0-9]+")) {
            throw new IllegalArgumentException("the name '" + name + "' is reserved");
        }
        return name;
    }

    static void check(String what, String text) {
        if (text.isEmpty() || text.length() > LENGTH_MAX || text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    what + " has 1 to " + LENGTH_MAX + " characters, and no control characters");
        }
    }

    /** Builds an entry's key. It is ASCII, so that keys sort the same as strings and as bytes. */
    static String key(String kind, Object... parts) {
        StringBuilder key = new StringBuilder("access/").append(kind);
        for (Object part : parts) {
            key.append('/').append(HexFormat.of().formatHex(part.toString().getBytes(StandardCharsets.UTF_8)));
        }
        return key.toString();
    }

    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Finds DESCRIBE_CONFIGS by describe-configs, and by Kafka's DescribeConfigs. */
    static <E extends Enum<E>> E parse(String what, E[] values, String word) {
        String letters = word.replaceAll("[-_]", "");
        return Stream.of(values)
                .filter(value -> value.name().replace("_", "").equalsIgnoreCase(letters))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + word + "' is not a valid " + what + "; allowed: "
                        + Stream.of(values).map(Names::word).collect(Collectors.joining(", "))));
    }
}
