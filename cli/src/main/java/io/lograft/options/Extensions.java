package io.lograft.options;

import io.lograft.cli.CliExtension;
import io.lograft.options.schemas.SchemaExtension;
import java.util.List;

/** The list of all options. */
public final class Extensions {
    private Extensions() {}

    /** Creates the options for one broker or one command. An option comes after those that it needs. */
    public static List<CliExtension> all() {
        return List.of(new SchemaExtension());
    }
}
