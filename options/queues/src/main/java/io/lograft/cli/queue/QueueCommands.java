package io.lograft.cli.queue;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.queue.QueueJson;
import io.lograft.broker.report.queue.QueueTextFormatter;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CliSettingsPrinter;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.Queues;
import io.lograft.model.Amount;
import io.lograft.model.ConcurrentCalls;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code queue …}: the CLI commands that create, inspect and consume queues. */
@Command(
        name = "queue",
        description = "Create, inspect and work on queues, whose records are acknowledged one by one.",
        subcommands = {
            QueueCommands.Create.class,
            QueueCommands.Alter.class,
            QueueCommands.ListQueues.class,
            QueueCommands.Describe.class,
            ExplainQueueCommand.class,
            QueueCommands.Retry.class,
            QueueCommands.Redrive.class,
            ResetQueueCommand.class,
            QueueCommands.Delete.class,
            QueueWorkCommand.class
        })
public final class QueueCommands extends ParentOnlyCommand {

    /** {@code queue create}. */
    @Command(
            name = "create",
            description = {
                "Create a queue on one or more topics.",
                "By default it starts at the earliest record, reads committed records, and keeps no order. A record"
                        + " gets 10 attempts with pauses from 1s to 5m, and then goes to the topic dlq.QUEUE."
            },
            footer = {"", "Example:", "  lograft queue create billing --topic orders --order key --backoff 1s..5m"})
    static final class Create extends QueueSubcommand {
        @Option(
                names = "--topic",
                paramLabel = "T",
                required = true,
                split = ",",
                description = "A topic whose records the queue delivers; may be repeated.")
        private List<String> topics;

        @Mixin
        private QueueSettingOptions rules;

        @Option(names = "--if-not-exists", description = "Do nothing if the queue already exists.")
        private boolean isOnlyNew;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            NewQueue wanted = NewQueue.of(queue, topics);
            for (Map.Entry<String, String> setting : rules.settings().entrySet()) {
                wanted = wanted.withSetting(setting.getKey(), setting.getValue());
            }
            boolean isCreated = cluster.queues().create(wanted);
            if (!isCreated && !isOnlyNew) {
                throw new CliFailure(
                        "QUEUE_EXISTS", "queue '" + queue + "' exists already. To change it, use lograft queue alter");
            }
            if (isCreated) {
                CliSettingsPrinter.noteTimes(context, wanted.settings());
            }
            QueueDescription now = cluster.queues().describe(queue);
            record Created(@Json.Flat QueueJson.DescribedQueue queue, boolean created) {}
            Created json = new Created(QueueJson.queue(now), isCreated);
            return isCreated
                    ? CliCommandResult.of(json, out -> QueueTextTableFormatter.printSummary(out, "created ", now))
                    : CliCommandResult.of(json, "queue " + queue + " exists already");
        }
    }

    /** {@code queue alter}. */
    @Command(
            name = "alter",
            description = "Change the settings of a queue, or add topics to it. Workers can keep running.",
            footer = {"", "Example:", "  lograft queue alter billing --attempts 20 --backoff 5s..1h"})
    static final class Alter extends QueueSubcommand {
        @Option(names = "--add-topic", paramLabel = "T", split = ",", description = "One more topic; may be repeated.")
        private List<String> topics = new ArrayList<>();

        @Mixin
        private QueueSettingOptions rules;

        @Option(
                names = "--remove",
                paramLabel = "KEY",
                description = "A setting to remove, so that the brokers' default applies; may be repeated.")
        private List<String> removed = new ArrayList<>();

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            Map<String, String> settings = rules.settings();
            if (settings.isEmpty() && removed.isEmpty() && topics.isEmpty()) {
                throw new CliFailure(CliFailure.USAGE, "nothing to change: give an option such as --attempts N");
            }
            if (!settings.isEmpty() || !removed.isEmpty()) {
                cluster.queues().alter(queue, settings, removed);
                CliSettingsPrinter.noteTimes(context, settings);
            }
            if (!topics.isEmpty()) {
                cluster.queues().addTopics(queue, topics);
            }
            QueueDescription now = cluster.queues().describe(queue);
            return CliCommandResult.of(
                    QueueJson.queue(now), out -> QueueTextTableFormatter.printSummary(out, "changed ", now));
        }
    }

    /** {@code queue list}. */
    @Command(
            name = "list",
            description = "List all queues, including the share groups of Kafka's clients.",
            footer = {"", "Example:", "  lograft queue list"})
    static final class ListQueues extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            Queues queues = cluster.queues();
            List<QueueJson.ListedQueue> rows =
                    ConcurrentCalls.map(queues.list(), listed -> QueueJson.listed(queues, listed));
            return CliCommandResult.of(rows, QueueTextTableFormatter.queues(rows))
                    .then(() -> rows.forEach(row -> row.failure()
                            .ifPresent(why -> context.err().println("warning: " + row.queue() + ": " + why))));
        }
    }

    /** {@code queue describe}. */
    @Command(
            name = "describe",
            description = "Show a queue's workers, and count its unfinished records in each partition.",
            footer = {"", "Example:", "  lograft queue describe billing"})
    static final class Describe extends QueueSubcommand {
        @Option(names = "--settings", description = "Also list all settings of the queue.")
        private boolean hasSettings;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            QueueDescription described = cluster.queues().describe(queue);
            return CliCommandResult.of(QueueJson.queue(described), out -> {
                QueueTextTableFormatter.print(out, described);
                if (hasSettings) {
                    out.print(QueueTextTableFormatter.settings(described));
                }
            });
        }
    }

    /** {@code queue retry}. */
    @Command(
            name = "retry",
            description = "End the pauses of failed records, so that they are delivered now. Delays stay.",
            footer = {"", "Example:", "  lograft queue retry billing --key customer-7"})
    static final class Retry extends QueueSubcommand {
        @ArgGroup
        private QueueKeyFilterOption key;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            long count = key == null
                    ? cluster.queues().retry(queue)
                    : cluster.queues().retry(queue, key.bytes());
            record Retried(String queue, long retried) {}
            return CliCommandResult.of(
                    new Retried(queue, count),
                    count == 0
                            ? "no record was waiting for a retry"
                            : Amount.present(count, "record") + " ready again");
        }
    }

    /** {@code queue redrive}. */
    @Command(
            name = "redrive",
            description = {
                "Offer the records of a queue's dead letters again, to this queue alone.",
                "Each dead letter is offered once. Its record must still be in its topic."
            },
            footer = {
                "",
                "Examples:",
                "  lograft queue redrive billing",
                "  lograft queue redrive billing --letter 0@17,0@21"
            })
    static final class Redrive extends QueueSubcommand {
        @Option(
                names = "--letter",
                paramLabel = "PARTITION@OFFSET",
                split = ",",
                description =
                        "Only this record of the dead-letter topic; may be repeated. Default: all new dead letters.")
        private List<String> letters;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            Set<Queues.LetterId> chosen = chosen();
            Queues.Redriven redriven;
            try (var _ = WaitNotice.of(context.err(), "redriving the dead letters of queue " + queue)) {
                redriven = letters == null
                        ? cluster.queues().redrive(queue)
                        : cluster.queues().redrive(queue, chosen);
            }
            record Redriven(String queue, @Json.Flat Queues.Redriven outcome) {}
            return CliCommandResult.of(
                    new Redriven(queue, redriven), QueueTextFormatter.redriven(redriven, chosen.size()));
        }

        private Set<Queues.LetterId> chosen() {
            try {
                return letters == null
                        ? Set.of()
                        : new LinkedHashSet<>(letters.stream()
                                .map(QueueTextFormatter::parseDeadLetterId)
                                .toList());
            } catch (IllegalArgumentException wrong) {
                throw wrongUsage("--letter " + wrong.getMessage());
            }
        }
    }

    /** {@code queue delete}. */
    @Command(
            name = "delete",
            description = "Delete a queue without workers. Its topics and its dead letters stay.",
            footer = {"", "Example:", "  lograft queue delete billing"})
    static final class Delete extends QueueSubcommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            cluster.queues().delete(queue);
            return CliCommandResult.of(new CliCommandResult.Deleted(Optional.of(queue)), "deleted queue " + queue);
        }
    }
}
