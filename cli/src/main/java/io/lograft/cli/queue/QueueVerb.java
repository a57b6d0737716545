package io.lograft.cli.queue;

import io.lograft.cli.ClusterVerb;
import picocli.CommandLine.Parameters;

/** A verb about one queue. */
abstract class QueueVerb extends ClusterVerb {
    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    protected String queue;
}
