package io.lograft.broker.schema.format;

import java.io.IOException;

/**
 * Thrown when a payload does not match its schema, or the schema is missing or unusable. It is an IOException so that
 * it can pass through the libraries' writers.
 */
public final class PayloadDecodeException extends IOException {
    private static final long serialVersionUID = 1;
    private static final int DETAIL_CHARS_MAX = 200;

    private static final int PATH_CHARS_MAX = 100;

    private String path = "";

    public PayloadDecodeException(String reason) {
        super(reason);
    }

    /** Notes that the failure lies within this field. The innermost field is noted first. */
    public PayloadDecodeException within(String field) {
        if (!field.isEmpty() && path.length() < PATH_CHARS_MAX) {
            path = path.isEmpty() ? field : field + "." + path;
        }
        return this;
    }

    @Override
    public String getMessage() {
        return path.isEmpty() ? super.getMessage() : super.getMessage() + ", in field '" + path + "'";
    }

    /** The first line of a library's message, which may quote a whole schema. */
    public static String detail(Exception failure) {
        return shortened(String.valueOf(failure.getMessage()));
    }

    /** The beginning of the first line. */
    public static String shortened(String text) {
        String line = text.lines().findFirst().orElse("");
        return line.length() > DETAIL_CHARS_MAX ? line.substring(0, DETAIL_CHARS_MAX) + "…" : line;
    }
}
