package io.lograft.cli;

import io.lograft.broker.report.Json;

/** How a command prints its result. */
public enum OutputFormat {
    /** Aligned columns for a person. */
    TABLE,
    /** One JSON document with stable field names; for streams one per line. */
    JSON;

    void print(CliCommandResult result, CommandOutputStream out) {
        switch (this) {
            case TABLE -> result.text().accept(out);
            case JSON -> result.document().map(Json::write).ifPresent(out::println);
        }
    }
}
