package io.lograft.broker.console;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The table of the JSON below {@code /api/}. {@link ConsoleHandler} guards each entry, and audits each change. */
final class ConsoleApi {
    /** By path, for GET. */
    final Map<String, Function<Visit, Object>> views = new LinkedHashMap<>();
    /** By path, for POST. */
    final Map<String, Function<Visit, Object>> changes = new LinkedHashMap<>();

    ConsoleApi() {
        views.put("cluster", visit -> new ClusterPages(visit).cluster());
        views.put("health", visit -> new ClusterPages(visit).health());
        views.put("broker", visit -> new BrokerPages(visit).broker());
        views.put("events", visit -> new ClusterPages(visit).events());
        views.put("history", visit -> new HistoryPages(visit).history());
        changes.put("drain-broker", visit -> new ClusterActions(visit).drain());
        changes.put("forget-broker", visit -> new ClusterActions(visit).forget());
        changes.put("add-voter", visit -> new ClusterActions(visit).addVoter());
        changes.put("remove-voter", visit -> new ClusterActions(visit).removeVoter());
        changes.put("make-controller", visit -> new ClusterActions(visit).makeController());
        changes.put("cancel-move", visit -> new ClusterActions(visit).cancelMove());

        views.put("topics", visit -> new TopicPages(visit).topics());
        views.put("topic", visit -> new TopicPages(visit).topic());
        views.put("consumers", visit -> new HistoryPages(visit).consumers());
        views.put("moves", visit -> new TopicPages(visit).moves());
        changes.put("create-topic", visit -> new TopicActions(visit).create());
        changes.put("configure-topic", visit -> new TopicActions(visit).configure());
        changes.put("grow-topic", visit -> new TopicActions(visit).grow());
        changes.put("delete-topic", visit -> new TopicActions(visit).delete());
        changes.put("restore-topic", visit -> new TopicActions(visit).restore());
        changes.put("produce", visit -> new TopicActions(visit).produce());

        GroupSamples samples = new GroupSamples();
        views.put("groups", visit -> new GroupPages(visit).list());
        views.put("group", visit -> new GroupPages(visit).group(samples));
        views.put("reset-plan", visit -> new GroupActions(visit).resetPlan());
        changes.put("reset", visit -> new GroupActions(visit).reset());
        changes.put("delete-offsets", visit -> new GroupActions(visit).deleteOffsets());
        changes.put("delete-group", visit -> new GroupActions(visit).delete());

        views.put("queues", visit -> new QueuePages(visit).list());
        views.put("queue", visit -> new QueuePages(visit).queue());
        views.put("topic-queues", visit -> new QueuePages(visit).ofTopic());
        views.put("queue-reset-plan", visit -> new QueueActions(visit).resetPlan());
        changes.put("create-queue", visit -> new QueueActions(visit).create());
        changes.put("configure-queue", visit -> new QueueActions(visit).configure());
        changes.put("retry-queue", visit -> new QueueActions(visit).retry());
        changes.put("redrive-queue", visit -> new QueueActions(visit).redrive());
        changes.put("redrive-letters", visit -> new QueueActions(visit).redriveChosen());
        changes.put("reset-queue", visit -> new QueueActions(visit).reset());
        changes.put("delete-queue", visit -> new QueueActions(visit).delete());

        views.put("transactions", visit -> new TransactionPages(visit.admin().transactions(), visit.query()).list());

        views.put("mirrors", visit -> new MirrorPages(visit).list());
        views.put("mirror", visit -> new MirrorPages(visit).mirror());
        changes.put("pause-mirror", visit -> new MirrorActions(visit).pause());
        changes.put("resume-mirror", visit -> new MirrorActions(visit).resume());
        changes.put("promote-mirror", visit -> new MirrorActions(visit).promote());
        changes.put("fail-over-mirror", visit -> new MirrorActions(visit).failOver());
        changes.put("delete-mirror", visit -> new MirrorActions(visit).delete());

        views.put("storage", visit -> new StoragePages(visit).status());
        changes.put("check-storage", visit -> new StoragePages(visit).check());

        views.put("clients", visit -> new ClientPages(visit).clients());
        views.put("users", visit -> new AccessPages(visit).users());
        views.put("acls", visit -> new AccessPages(visit).acls());
        views.put("quotas", visit -> new AccessPages(visit).quotas());
        changes.put("create-user", visit -> new AccessActions(visit).createUser());
        changes.put("set-password", visit -> new AccessActions(visit).setPassword());
        changes.put("set-roles", visit -> new AccessActions(visit).setRoles());
        changes.put("block-user", visit -> new AccessActions(visit).block());
        changes.put("unblock-user", visit -> new AccessActions(visit).unblock());
        changes.put("delete-user", visit -> new AccessActions(visit).deleteUser());
        changes.put("create-acl", visit -> new AccessActions(visit).createAcl());
        changes.put("set-quota", visit -> new AccessActions(visit).setQuota());
        changes.put("delete-acl", visit -> new AccessActions(visit).deleteAcl());
        changes.put("delete-quota", visit -> new AccessActions(visit).deleteQuota());
    }
}
