package io.lograft.cli.broker;

import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps the shipped {@code server.properties} from leaving a cluster behind. Its log directory is {@code data/server} in
 * the installation. Up to version 0.8.0 it was {@code data/server} in the working directory.
 *
 * @param home the installation
 */
record FormerDataDirectoryGuard(Path home, Path workingDirectory) {
    private static final String SHIPPED = "${LOGRAFT_HOME}/data/server";
    private static final String DATA = "data/server";

    /**
     * Throws if the shipped value would once have meant other data.
     *
     * @param written {@code log.dirs} as the file has it
     * @param used the directories of this start, which the environment may have replaced
     */
    void check(String written, List<Path> used) throws ConfigException {
        Path present = home.resolve(DATA);
        if (!written.equals(SHIPPED) || !used.equals(List.of(present))) {
            return;
        }
        // Tutorials also start a broker from within bin.
        List<Path> places =
                hasData(present) ? List.of(workingDirectory) : List.of(workingDirectory, home.resolve("bin"));
        for (Path place : places) {
            Path former = place.resolve(DATA);
            if (hasData(former) && !BrokerDirectoryLayout.real(former).equals(BrokerDirectoryLayout.real(present))) {
                throw new ConfigException(
                        former + " has a broker's data, but log.dirs is " + present
                                + "; to choose, write one of the two paths into log.dirs, or pass it with --override log.dirs=DIR");
            }
        }
    }

    private static boolean hasData(Path directory) {
        return Files.exists(directory.resolve("meta.properties"));
    }
}
