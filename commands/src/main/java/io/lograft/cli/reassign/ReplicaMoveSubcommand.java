package io.lograft.cli.reassign;

import io.lograft.cli.ConnectedCommand;

/** The superclass of the CLI commands that move replicas. It validates their {@code --throttle}. */
abstract class ReplicaMoveSubcommand extends ConnectedCommand {
    /** A throttle that the user gave, 0 for none. */
    final long throttle(Long bytesPerSecond) {
        if (bytesPerSecond != null && bytesPerSecond < 1) {
            throw wrongUsage(
                    "--throttle " + bytesPerSecond + " is not 1 byte per second or more; leave it out for none");
        }
        return bytesPerSecond == null ? 0 : bytesPerSecond;
    }
}
