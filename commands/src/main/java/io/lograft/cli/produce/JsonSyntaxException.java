package io.lograft.cli.produce;

import java.io.IOException;

/** A mistake in the JSON input of {@code produce}. The message begins with its place, and names the cause. */
final class JsonSyntaxException extends IOException {
    private static final long serialVersionUID = 1;

    JsonSyntaxException(String message) {
        super(message);
    }
}
