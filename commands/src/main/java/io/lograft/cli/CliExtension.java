package io.lograft.cli;

import io.lograft.broker.app.extension.BrokerExtension;

/** Connects one option to the command line, and so to the brokers that the command line starts. */
public interface CliExtension extends BrokerExtension {
    /** Adds the option's commands, and fills the hooks of the core's commands. It must build no command yet. */
    void addCommands(CommandCatalog commands);
}
