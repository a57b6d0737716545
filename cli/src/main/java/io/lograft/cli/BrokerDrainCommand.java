package io.lograft.cli;

import io.lograft.broker.report.Json;
import io.lograft.client.BrokerDrain;
import io.lograft.client.Lograft;
import io.lograft.model.Amount;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code broker drain}. */
@Command(
        name = "drain",
        description = {
            "Move leadership away from a running broker, and keep it out of ISRs.",
            "The broker continues to serve and replicate. Only a restart ends the" + " drain."
        },
        footer = {"", "Example:", "  lograft broker drain 2"})
final class BrokerDrainCommand extends ClusterVerb {
    private static final long PAUSE_MS = 250;
    private static final int STANDSTILL_SECONDS_MAX = 60;

    @Parameters(paramLabel = "ID", description = "Id of the broker.")
    private int brokerId;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait until nothing is left to move. Default: until nothing has moved for 60 s.")
    private Integer timeoutSeconds;

    @Override
    protected Result run(CliContext context, Lograft cluster) throws InterruptedException {
        if (timeoutSeconds != null && timeoutSeconds < 0) {
            throw new CliFailure(CliFailure.USAGE, "--timeout must not be negative, as " + timeoutSeconds + " is");
        }
        int seconds = timeoutSeconds == null ? STANDSTILL_SECONDS_MAX : timeoutSeconds;
        Patience patience = new Patience(Duration.ofSeconds(seconds));
        BrokerDrain drain = cluster.admin().drainBroker(brokerId);
        int changed = drain.partitionsChanged();
        try (Progress progress = new Progress(drain, context.err())) {
            while (!drain.isComplete() && !patience.isOver()) {
                pause();
                int leftBefore = drain.leadershipsLeft() + drain.inSyncLeft();
                drain = Patience.throughOutage(() -> cluster.admin().drainBroker(brokerId));
                if (timeoutSeconds == null && drain.leadershipsLeft() + drain.inSyncLeft() < leftBefore) {
                    patience.renew();
                }
                changed += drain.partitionsChanged();
                progress.show(drain);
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

    private Result result(BrokerDrain drain, int changed) {
        return Result.of(json(drain, changed), out -> {
            out.println("broker " + brokerId + " is drained: " + Amount.of(changed, "partition")
                    + (changed == 1 ? " continues" : " continue")
                    + " without it, it leads nothing and is in no ISR");
            out.println("it stays drained until you restart it: broker stop, then broker start (or local restart "
                    + brokerId + ")");
        });
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliFailure("INTERRUPTED", "the broker continues to drain");
        }
    }

    private static Map<String, Object> json(BrokerDrain drain, int changed) {
        return Json.object(
                "brokerId", drain.brokerId(),
                "brokerEpoch", drain.brokerEpoch(),
                "drained", drain.isComplete(),
                "partitionsChanged", changed,
                "leadershipsLeft", drain.leadershipsLeft(),
                "inSyncLeft", drain.inSyncLeft());
    }

    /** Shows the remaining work: a bar on a terminal, else a line whenever it changes. */
    private static final class Progress implements AutoCloseable {
        private final PrintStream err;
        private final int total;
        private final ProgressBar bar;
        private int shown;

        Progress(BrokerDrain begun, PrintStream err) {
            this.err = err;
            this.total = begun.partitionsChanged() + left(begun);
            this.shown = left(begun);
            this.bar = Terminal.isWatched() && !begun.isComplete()
                    ? new ProgressBarBuilder()
                            .setTaskName("drain broker " + begun.brokerId())
                            .setInitialMax(total)
                            .build()
                    : null;
        }

        private static int left(BrokerDrain drain) {
            return Math.max(drain.leadershipsLeft(), drain.inSyncLeft());
        }

        void show(BrokerDrain drain) {
            if (bar != null) {
                bar.stepTo(Math.max(0, total - left(drain)));
            } else if (left(drain) != shown) {
                shown = left(drain);
                err.println("draining: " + shown + " of " + Amount.present(total, "partition") + " left");
            }
        }

        @Override
        public void close() {
            if (bar != null) {
                bar.close();
            }
        }
    }
}
