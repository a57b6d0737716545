package io.lograft.cli.reassign;

import io.lograft.cli.ClusterVerb;

/** A verb that moves replicas. */
abstract class ReassignVerb extends ClusterVerb {
    /** A throttle that the user gave, 0 for none. */
    final long throttle(Long bytesPerSecond) {
        if (bytesPerSecond != null && bytesPerSecond < 1) {
            throw wrongUsage(
                    "--throttle " + bytesPerSecond + " is not 1 byte per second or more; leave it out for none");
        }
        return bytesPerSecond == null ? 0 : bytesPerSecond;
    }
}
