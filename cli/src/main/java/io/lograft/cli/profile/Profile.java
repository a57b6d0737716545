package io.lograft.cli.profile;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A cluster under a name.
 *
 * @param bootstrap {@code HOST:PORT,…}
 * @param security the absolute path of the client's files. They are not copied, so that renewed ones count
 */
public record Profile(String name, String bootstrap, Optional<Path> security) {}
