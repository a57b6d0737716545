package io.lograft.cli.cluster;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.Deadline;
import io.lograft.cli.ProgressPrinter;
import io.lograft.client.BrokerDrain;
import io.lograft.client.Lograft;
import io.lograft.model.Amount;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code broker drain}: takes a running broker out of all leaderships and ISRs, and waits until that is done. */
@Command(
        name = "drain",
        description = {
            "Move leadership away from a running broker, and keep it out of ISRs.",
            "The broker continues to serve and replicate. To end the drain, run broker undrain or restart it."
        },
        footer = {"", "Example:", "  lograft broker drain 2"})
final class BrokerDrainCommand extends ConnectedCommand {
    private static final long PAUSE_MS = 250;

    /** A drain that makes no progress repeats its line this often. */
    private static final Duration REMINDER_INTERVAL = Duration.ofSeconds(10);

    private static final int STALL_SECONDS_MAX = 60;

    @Parameters(paramLabel = "ID", description = "Id of the broker.")
    private int brokerId;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait until nothing is left to move. Default: until nothing has moved for 60 s.")
    private Integer timeoutSeconds;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        if (timeoutSeconds != null && timeoutSeconds < 0) {
            throw new CliFailure(CliFailure.USAGE, "--timeout must not be negative, as " + timeoutSeconds + " is");
        }
        int seconds = timeoutSeconds == null ? STALL_SECONDS_MAX : timeoutSeconds;
        Deadline deadline = new Deadline(Duration.ofSeconds(seconds));
        BrokerDrain drain = cluster.admin().drainBroker(brokerId);
        int changed = drain.partitionsChanged();
        int total = changed + left(drain);
        Deadline silence = new Deadline(Duration.ofSeconds(1));
        try (ProgressPrinter progress = drain.isComplete()
                ? null
                : ProgressPrinter.ofPartitions("drain broker " + brokerId, total, context.err())) {
            while (!drain.isComplete() && deadline.sleep(PAUSE_MS)) {
                int leftBefore = drain.leadershipsLeft() + drain.inSyncLeft();
                int shown = left(drain);
                drain = Deadline.retryThroughOutage(() -> cluster.admin().drainBroker(brokerId));
                if (timeoutSeconds == null && drain.leadershipsLeft() + drain.inSyncLeft() < leftBefore) {
                    deadline.reset();
                }
                changed += drain.partitionsChanged();
                String line = "draining: " + left(drain) + " of " + Amount.present(total, "partition") + " left";
                boolean hasLine = left(drain) != shown || silence.isExpired();
                progress.show(Math.max(0, total - left(drain)), total, "", hasLine ? line : null);
                if (hasLine) {
                    silence = new Deadline(REMINDER_INTERVAL);
                }
            }
        }
        if (!drain.isComplete()) {
            throw new CliFailure(
                    "REQUEST_TIMED_OUT",
                    "broker " + brokerId + " drains, but after " + seconds + " s"
                            + (timeoutSeconds == null ? " without progress" : "") + " it still leads "
                            + Amount.of(drain.leadershipsLeft(), "partition") + " and is in sync in "
                            + drain.inSyncLeft()
                            + ", as no other replica of these is in sync");
        }

        return result(drain, changed);
    }

    private CliCommandResult result(BrokerDrain drain, int changed) {
        return CliCommandResult.of(json(drain, changed), out -> {
            out.println("broker " + brokerId + " is drained: " + Amount.of(changed, "partition")
                    + (changed == 1 ? " continues" : " continue")
                    + " without it, it leads nothing and is in no ISR");
            out.println("it stays drained until you restart it, or run: lograft broker undrain " + brokerId);
        });
    }

    private record Drained(
            int brokerId,
            long brokerEpoch,
            boolean drained,
            int partitionsChanged,
            int leadershipsLeft,
            int inSyncLeft) {}

    private static Drained json(BrokerDrain drain, int changed) {
        return new Drained(
                drain.brokerId(),
                drain.brokerEpoch(),
                drain.isComplete(),
                changed,
                drain.leadershipsLeft(),
                drain.inSyncLeft());
    }

    private static int left(BrokerDrain drain) {
        return Math.max(drain.leadershipsLeft(), drain.inSyncLeft());
    }

    /** {@code broker undrain}. */
    @Command(
            name = "undrain",
            description = "Let a drained broker join ISRs and lead partitions again.",
            footer = {"", "Example:", "  lograft broker undrain 2"})
    static final class Undrain extends ConnectedCommand {
        @Parameters(paramLabel = "ID", description = "Id of the broker.")
        private int brokerId;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            cluster.admin().undrainBroker(brokerId);
            record Undrained(int brokerId, boolean drained) {}
            return CliCommandResult.of(new Undrained(brokerId, false), "broker " + brokerId + " takes part again");
        }
    }
}
