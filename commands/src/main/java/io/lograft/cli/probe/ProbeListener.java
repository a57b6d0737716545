package io.lograft.cli.probe;

import java.util.Locale;

/** The kinds of routes by which a client reaches records and schemas. */
enum ProbeListener {
    GRPC,
    SIMPLE,
    KAFKA,
    HTTP,
    REGISTRY;

    /** Returns the name in options and results. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
