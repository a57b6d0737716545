package io.lograft.cli.profile;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A cluster's address and credentials, saved under a name for the CLI.
 *
 * @param bootstrap {@code HOST:PORT,…}
 * @param security the absolute path of the client's security files. They are not copied, so that renewed files take
 *     effect
 */
public record ConnectionProfile(String name, String bootstrap, Optional<Path> security) {}
