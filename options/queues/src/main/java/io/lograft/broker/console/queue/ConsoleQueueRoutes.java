package io.lograft.broker.console.queue;

import io.lograft.broker.console.ConsoleApiRoutes;

/** The routes of the web console's JSON API for queues. */
public final class ConsoleQueueRoutes {
    private ConsoleQueueRoutes() {}

    public static void addTo(ConsoleApiRoutes routes) {
        routes.pages("queues.js");
        routes.view("queues", ConsoleQueuePages.QueueList.class, request -> new ConsoleQueuePages(request).list());
        routes.view("queue", ConsoleQueuePages.QueuePage.class, request -> new ConsoleQueuePages(request).queue());
        routes.view(
                "topic-queues",
                ConsoleQueuePages.QueuesOfTopic.class,
                request -> new ConsoleQueuePages(request).ofTopic());
        routes.view(
                "queue-reset-plan",
                ConsoleQueueActions.QueueResetPlan.class,
                request -> new ConsoleQueueActions(request).resetPlan());
        routes.change("create-queue", request -> new ConsoleQueueActions(request).create());
        routes.change("configure-queue", request -> new ConsoleQueueActions(request).configure());
        routes.change(
                "retry-queue", ConsoleQueueActions.Retried.class, request -> new ConsoleQueueActions(request).retry());
        routes.change(
                "redrive-queue",
                ConsoleQueueActions.Redriven.class,
                request -> new ConsoleQueueActions(request).redrive());
        routes.change(
                "redrive-letters",
                ConsoleQueueActions.Redriven.class,
                request -> new ConsoleQueueActions(request).redriveChosen());
        routes.change("reset-queue", request -> new ConsoleQueueActions(request).reset());
        routes.change("delete-queue", request -> new ConsoleQueueActions(request).delete());
    }
}
