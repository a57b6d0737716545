package io.lograft.broker.schema;

import java.io.IOException;

/** A record or a schema is unusable. It is an IOException so that it can pass through the libraries' writers. */
final class DecodeException extends IOException {
    private static final long serialVersionUID = 1;
    private static final int DETAIL_CHARS_MAX = 200;

    DecodeException(String reason) {
        super(reason);
    }

    /** The first line of a library's message, which may quote a whole schema. */
    static String detail(Exception failure) {
        String line = String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
        return line.length() > DETAIL_CHARS_MAX ? line.substring(0, DETAIL_CHARS_MAX) + "…" : line;
    }
}
