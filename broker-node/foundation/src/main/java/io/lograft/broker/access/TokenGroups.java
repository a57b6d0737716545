package io.lograft.broker.access;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The groups that a user's token lists. Immutable. An identity is hashed for each batch and may have hundreds of groups,
 * so comparisons use their encoded text.
 */
public final class TokenGroups {
    public static final TokenGroups NONE = of(List.of());

    /** The longest {@link #text}, which has to fit into the headers of a call to another broker. */
    public static final int TEXT_LENGTH_MAX = 32 << 10;

    private final Set<String> names;
    private final String text;

    private TokenGroups(Set<String> names) {
        this.names = Collections.unmodifiableSet(names);
        this.text = names.stream()
                .map(name -> URLEncoder.encode(name, StandardCharsets.UTF_8))
                .collect(Collectors.joining(","));
    }

    /** Ignores an empty name, which no role can have as its member. */
    public static TokenGroups of(Collection<String> names) {
        return new TokenGroups(
                names.stream().filter(name -> !name.isEmpty()).collect(Collectors.toCollection(TreeSet::new)));
    }

    /** Reads what {@link #text} wrote; throws IllegalArgumentException. */
    public static TokenGroups parse(String text) {
        return text.isEmpty()
                ? NONE
                : of(Stream.of(text.split(",", -1))
                        .map(name -> URLDecoder.decode(name, StandardCharsets.UTF_8))
                        .toList());
    }

    /** Returns the names as ASCII without spaces, separated by commas. */
    public String text() {
        return text;
    }

    /** Returns the names in their natural order. */
    public Set<String> names() {
        return names;
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    TokenGroups only(Predicate<String> isKept) {
        return isEmpty() ? this : of(names.stream().filter(isKept).toList());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TokenGroups groups && text.equals(groups.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return String.join(", ", names);
    }
}
