package io.lograft.broker.console;

import io.lograft.broker.report.MirrorJson;
import io.lograft.broker.report.StorageJson;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The routing table of the web console's JSON API below {@code /api/}. {@link ConsoleHandler} checks access to each
 * route, and audits each change.
 */
final class ConsoleApi {
    /** The GET routes, by path. */
    final Map<String, Route<?>> views = new LinkedHashMap<>();
    /** The POST routes, by path. */
    final Map<String, Route<?>> changes = new LinkedHashMap<>();

    /** A handler with its response type, from which the pages' {@code answers.d.ts} is generated. */
    record Route<A extends Record>(Class<A> answer, Function<Visit, A> work) {}

    /** The empty response to a successful change. */
    record Done() {}

    ConsoleApi() {
        view("cluster", ClusterPages.ClusterPage.class, visit -> new ClusterPages(visit).cluster());
        view("balance", ClusterPages.BalancePage.class, visit -> new ClusterPages(visit).balance());
        view("health", ClusterPages.Health.class, visit -> new ClusterPages(visit).health());
        view("broker", BrokerPages.BrokerPage.class, visit -> new BrokerPages(visit).broker());
        view("events", ClusterPages.EventList.class, visit -> new ClusterPages(visit).events());
        view("history", HistoryPages.Charts.class, visit -> new HistoryPages(visit).history());
        change("drain-broker", ClusterActions.Drained.class, visit -> new ClusterActions(visit).drain());
        change("undrain-broker", visit -> new ClusterActions(visit).undrain());
        change("forget-broker", visit -> new ClusterActions(visit).forget());
        change("begin-maintenance", visit -> new ClusterActions(visit).beginMaintenance());
        change("end-maintenance", visit -> new ClusterActions(visit).endMaintenance());
        change("replace-broker", visit -> new ClusterActions(visit).replace());
        change("cancel-retirement", visit -> new ClusterActions(visit).cancelRetirement());
        change("add-voter", visit -> new ClusterActions(visit).addVoter());
        change("remove-voter", visit -> new ClusterActions(visit).removeVoter());
        change("make-controller", visit -> new ClusterActions(visit).makeController());
        change("cancel-move", visit -> new ClusterActions(visit).cancelMove());

        view("topics", TopicPages.TopicList.class, visit -> new TopicPages(visit).topics());
        view("topic", TopicPages.TopicPage.class, visit -> new TopicPages(visit).topic());
        view("consumers", HistoryPages.ReaderList.class, visit -> new HistoryPages(visit).consumers());
        view("moves", TopicPages.MoveList.class, visit -> new TopicPages(visit).moves());
        change("create-topic", visit -> new TopicActions(visit).create());
        change("configure-topic", visit -> new TopicActions(visit).configure());
        change("grow-topic", visit -> new TopicActions(visit).grow());
        change("delete-topic", visit -> new TopicActions(visit).delete());
        change("restore-topic", TopicActions.Restored.class, visit -> new TopicActions(visit).restore());
        change("purge-topic", visit -> new TopicActions(visit).purge());
        change("produce", TopicActions.Produced.class, visit -> new TopicActions(visit).produce());

        GroupSamples samples = new GroupSamples();
        view("groups", GroupPages.GroupList.class, visit -> new GroupPages(visit).list());
        view("group", GroupPages.GroupPage.class, visit -> new GroupPages(visit).group(samples));
        view("reset-plan", GroupActions.ResetPlan.class, visit -> new GroupActions(visit).resetPlan());
        change("reset", GroupActions.FormerOffsets.class, visit -> new GroupActions(visit).reset());
        change("delete-offsets", visit -> new GroupActions(visit).deleteOffsets());
        change("delete-group", visit -> new GroupActions(visit).delete());

        view("queues", QueuePages.QueueList.class, visit -> new QueuePages(visit).list());
        view("queue", QueuePages.QueuePage.class, visit -> new QueuePages(visit).queue());
        view("topic-queues", QueuePages.QueuesOfTopic.class, visit -> new QueuePages(visit).ofTopic());
        view("queue-reset-plan", QueueActions.QueueResetPlan.class, visit -> new QueueActions(visit).resetPlan());
        change("create-queue", visit -> new QueueActions(visit).create());
        change("configure-queue", visit -> new QueueActions(visit).configure());
        change("retry-queue", QueueActions.Retried.class, visit -> new QueueActions(visit).retry());
        change("redrive-queue", QueueActions.Redriven.class, visit -> new QueueActions(visit).redrive());
        change("redrive-letters", QueueActions.Redriven.class, visit -> new QueueActions(visit).redriveChosen());
        change("reset-queue", visit -> new QueueActions(visit).reset());
        change("delete-queue", visit -> new QueueActions(visit).delete());

        view(
                "transactions",
                TransactionPages.TransactionList.class,
                visit -> new TransactionPages(visit.admin().transactions(), visit.query()).list());

        view(
                "subjects",
                SchemaPages.SubjectList.class,
                visit -> new SchemaPages(visit.admin().schemas(), visit.query()).list());
        view(
                "subject",
                SchemaPages.SubjectPage.class,
                visit -> new SchemaPages(visit.admin().schemas(), visit.query()).subject());

        view("mirrors", MirrorPages.MirrorList.class, visit -> new MirrorPages(visit).list());
        view("mirror", MirrorPages.MirrorPage.class, visit -> new MirrorPages(visit).mirror());
        change("pause-mirror", visit -> new MirrorActions(visit).pause());
        change(
                "throttle-mirror",
                visit -> new MirrorActions(visit).throttle(visit.query().number("throttle")));
        change("resume-mirror", visit -> new MirrorActions(visit).resume());
        change("promote-mirror", MirrorJson.MirrorEnding.class, visit -> new MirrorActions(visit).promote());
        change("fail-over-mirror", MirrorJson.MirrorEnding.class, visit -> new MirrorActions(visit).failOver());
        change("delete-mirror", visit -> new MirrorActions(visit).delete());

        view("storage", StoragePages.StoragePage.class, visit -> new StoragePages(visit).status());
        change("check-storage", StorageJson.CheckedStores.class, visit -> new StoragePages(visit).check());

        view("clients", ClientPages.ClientList.class, visit -> new ClientPages(visit).clients());
        view("users", AccessPages.UserList.class, visit -> new AccessPages(visit).users());
        view("acls", AccessPages.AclList.class, visit -> new AccessPages(visit).acls());
        view("quotas", AccessPages.QuotaList.class, visit -> new AccessPages(visit).quotas());
        change("create-user", visit -> new AccessActions(visit).createUser());
        change("set-password", visit -> new AccessActions(visit).setPassword());
        change("set-roles", visit -> new AccessActions(visit).setRoles());
        change("block-user", visit -> new AccessActions(visit).block());
        change("unblock-user", visit -> new AccessActions(visit).unblock());
        change("delete-user", visit -> new AccessActions(visit).deleteUser());
        change("create-acl", visit -> new AccessActions(visit).createAcl());
        change("set-quota", visit -> new AccessActions(visit).setQuota());
        change("delete-acl", visit -> new AccessActions(visit).deleteAcl());
        change("delete-quota", visit -> new AccessActions(visit).deleteQuota());
    }

    private <A extends Record> void view(String path, Class<A> answer, Function<Visit, A> work) {
        views.put(path, new Route<>(answer, work));
    }

    private <A extends Record> void change(String path, Class<A> answer, Function<Visit, A> work) {
        changes.put(path, new Route<>(answer, work));
    }

    private void change(String path, Consumer<Visit> work) {
        change(path, Done.class, visit -> {
            work.accept(visit);
            return new Done();
        });
    }

    /** Returns the response type of each path, including those that {@link ConsoleHandler} serves itself. */
    Map<String, Class<?>> answers() {
        Map<String, Class<?>> answers = new TreeMap<>();
        answers.put("records", RecordScan.ScanStep.class);
        answers.put("access", ConsoleHandler.Visitor.class);
        answers.put("sign-in", Done.class);
        answers.put("sign-out", Done.class);
        views.forEach((path, route) -> answers.put(path, route.answer()));
        changes.forEach((path, route) -> answers.put(path, route.answer()));
        return answers;
    }
}
