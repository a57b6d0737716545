package io.lograft.broker.schema.registry;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a schema registry subject, qualified by its context (namespace). An empty name stands for the context
 * itself, which has settings too.
 *
 * @param context begins with a dot; a single dot is the default context
 */
public record SubjectName(String context, String name) implements Comparable<SubjectName> {
    public static final String DEFAULT_CONTEXT = ".";

    /** Has no subjects. Its settings are the defaults of all contexts. */
    static final SubjectName GLOBAL = new SubjectName(".__GLOBAL", "");

    static final String REPLACED = "~replaced-";

    private static final int BYTES_MAX = 1_000;
    private static final Pattern QUALIFIED = Pattern.compile("(?s):(\\.[^:]*)(?::(.*))?");
    private static final Pattern CONTEXT = Pattern.compile("\\.[\\w.-]*");
    private static final Comparator<SubjectName> ORDER =
            Comparator.comparing(SubjectName::context).thenComparing(SubjectName::name);

    /** Reads {@code NAME} or {@code :.CONTEXT:NAME}. */
    public static SubjectName parse(String text) {
        return parse(text, DEFAULT_CONTEXT);
    }

    /** Parses {@code NAME} or {@code :.CONTEXT:NAME}. An unqualified name gets the given context. */
    public static SubjectName parse(String text, String context) {
        Matcher parts = QUALIFIED.matcher(text);
        return parts.matches()
                ? new SubjectName(parts.group(1), Objects.toString(parts.group(2), ""))
                : new SubjectName(context, text);
    }

    /** The context as the owner of settings. */
    public SubjectName wholeContext() {
        return new SubjectName(context, "");
    }

    /** Where the version with this id goes if an import gives its number to another schema. */
    SubjectName replaced(int id) {
        return new SubjectName(context, name + REPLACED + id);
    }

    /** The subject whose replaced version this one keeps, or else itself. */
    public SubjectName original() {
        return name.contains(REPLACED)
                ? new SubjectName(context, name.replaceFirst("(?<=.)" + REPLACED + "\\d+$", ""))
                : this;
    }

    public boolean isContext() {
        return name.isEmpty();
    }

    /** Throws unless something may be stored under this name. */
    void checkStorable() {
        if (original().toString().getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw SchemaRegistryErrorCode.INVALID_SUBJECT.because("a subject may have " + BYTES_MAX + " bytes");
        }
        if (!CONTEXT.matcher(context).matches()) {
            throw SchemaRegistryErrorCode.INVALID_SUBJECT.because(
                    "a context is a dot, followed by letters, digits, dots, dashes and underscores");
        }
        boolean isPrintable = name.codePoints()
                .noneMatch(point -> Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE);
        if (!isPrintable || name.equals("*") || name.startsWith(":.")) {
            throw SchemaRegistryErrorCode.INVALID_SUBJECT.because(
                    "a subject must not be *, name two contexts, or have control characters");
        }
    }

    /** Throws unless it may have versions. */
    void checkSubject() {
        checkStorable();
        if (isContext()) {
            throw SchemaRegistryErrorCode.INVALID_SUBJECT.because("the subject's name is empty");
        }
        if (context.equals(GLOBAL.context)) {
            throw SchemaRegistryErrorCode.INVALID_SUBJECT.because(
                    GLOBAL.title() + " has only settings, and no subjects");
        }
    }

    /** Returns a phrase for messages, such as {@code subject 'orders-value'}. */
    public String title() {
        return isContext() ? "context '" + context + "'" : "subject '" + this + "'";
    }

    @Override
    public int compareTo(SubjectName other) {
        return ORDER.compare(this, other);
    }

    /** As {@link #parse} reads it. */
    @Override
    public String toString() {
        return context.equals(DEFAULT_CONTEXT) ? name : ":" + context + ":" + name;
    }
}
