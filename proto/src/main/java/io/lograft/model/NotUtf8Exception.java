package io.lograft.model;

import java.io.IOException;

/** Says that a file is not UTF-8 text. The message has the line and the cure, and quotes nothing of the file. */
public final class NotUtf8Exception extends IOException {
    private static final long serialVersionUID = 1L;

    NotUtf8Exception(long line) {
        super("line " + line + " is not UTF-8 text; save the file as UTF-8");
    }
}
