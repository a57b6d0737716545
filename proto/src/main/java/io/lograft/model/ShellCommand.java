package io.lograft.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@code lograft} command that a message advises. Pasted into bash or zsh, it names the same topics, groups and users
 * again, whatever characters their names have. Every message that puts a name into a command uses this class.
 *
 * <pre>{@code
 * ShellCommand.lograft("queue alter").argument(queue).option("--add-topic", topic)
 * }</pre>
 *
 * <p>Immutable.
 */
public final class ShellCommand {
    private enum Role {
        OPTION,
        ARGUMENT,
        /** An argument that the command line would read as an option, or as {@code @FILE}, unless it follows {@code --}. */
        MISTAKABLE_ARGUMENT,
        /** The words that a command passes to another program. They always follow {@code --}. */
        PROGRAM
    }

    private record Part(Role role, String text) {}

    private static final String NUL = "\0";

    private final String verb;
    private final List<Part> parts;
    private final boolean hasNul;

    private ShellCommand(String verb, List<Part> parts, boolean hasNul) {
        this.verb = verb;
        this.parts = parts;
        this.hasNul = hasNul;
    }

    /** Starts a command with its fixed words, such as {@code topic restore}. */
    public static ShellCommand lograft(String verb) {
        return new ShellCommand(verb, List.of(), false);
    }

    /** Adds a positional argument. */
    public ShellCommand argument(String name) {
        return with(isMistakable(name) ? Role.MISTAKABLE_ARGUMENT : Role.ARGUMENT, word(name), name);
    }

    /** Adds a partition as a positional argument, such as {@code orders:3}. */
    public ShellCommand argument(TopicPartition partition) {
        return argument(partition.topic() + ":" + partition.partition());
    }

    /** Adds an option without a value. */
    public ShellCommand flag(String name) {
        return with(Role.OPTION, name, name);
    }

    /** Adds an option with its value. If the name ends with {@code =}, both are one word. */
    public ShellCommand option(String name, Object value) {
        String text = value.toString();
        String separator = name.endsWith("=") ? "" : isMistakable(text) ? "=" : " ";
        return with(Role.OPTION, name + separator + word(text), text);
    }

    /** Adds the placeholder of a program that the command runs. */
    public ShellCommand program(String placeholder) {
        return with(Role.PROGRAM, placeholder, placeholder);
    }

    private ShellCommand with(Role role, String text, String meant) {
        List<Part> more = new ArrayList<>(parts);
        more.add(new Part(role, text));
        return new ShellCommand(verb, List.copyOf(more), hasNul || meant.contains(NUL));
    }

    private static boolean isMistakable(String text) {
        return text.startsWith("-") || text.startsWith("@");
    }

    /**
     * Returns the command on one line, without control characters. A shell would cut a name at a NUL character, and so
     * act on another name. Such a command is therefore a comment.
     */
    @Override
    public String toString() {
        boolean areArgumentsLast = parts.stream().anyMatch(part -> part.role() == Role.MISTAKABLE_ARGUMENT);
        List<String> before = new ArrayList<>(List.of("lograft", verb));
        List<String> afterDashes = new ArrayList<>();
        for (Part part : parts) {
            boolean isLast = part.role() == Role.PROGRAM || (areArgumentsLast && part.role() != Role.OPTION);
            (isLast ? afterDashes : before).add(part.text());
        }
        if (!afterDashes.isEmpty()) {
            afterDashes.addFirst("--");
        }
        String line = Stream.concat(before.stream(), afterDashes.stream()).collect(Collectors.joining(" "));
        return hasNul ? "# no shell can pass the NUL character in: " + line : line;
    }

    /** Returns the text as one word of a shell, without control characters. */
    public static String word(String text) {
        if (text.matches("[A-Za-z0-9_./:@%+,-][A-Za-z0-9_./:@%+=,-]*")) {
            return text;
        }
        if (text.codePoints().noneMatch(ShellCommand::isInvisible)) {
            return "'" + text.replace("'", "'\\''") + "'";
        }
        return text.codePoints().mapToObj(ShellCommand::escaped).collect(Collectors.joining("", "$'", "'"));
    }

    /** Writes bytes rather than code points, because bash 3.2 knows only those, and they do not depend on the locale. */
    private static String escaped(int codePoint) {
        String character = Character.toString(codePoint);
        if (isInvisible(codePoint)) {
            return HexFormat.of().withPrefix("\\x").formatHex(character.getBytes(StandardCharsets.UTF_8));
        }
        return codePoint == '\\' || codePoint == '\'' ? "\\" + character : character;
    }

    /** Includes the spaces that a copy from a terminal or a web page may turn into plain ones. */
    private static boolean isInvisible(int codePoint) {
        return Character.isISOControl(codePoint)
                || Character.getType(codePoint) == Character.FORMAT
                || (Character.isSpaceChar(codePoint) && codePoint != ' ');
    }
}
