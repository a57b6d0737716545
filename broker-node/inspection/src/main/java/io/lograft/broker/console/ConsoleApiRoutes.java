package io.lograft.broker.console;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The routing table of the web console's JSON API below {@code /api/}. {@link ConsoleHandler} checks access to each
 * route, and audits each change.
 */
public final class ConsoleApiRoutes {
    /** The GET routes, by path. */
    final Map<String, Route<?>> views = new LinkedHashMap<>();
    /** The POST routes, by path. */
    final Map<String, Route<?>> changes = new LinkedHashMap<>();

    private final List<String> pageFiles = new ArrayList<>();

    /** A handler with its response type, from which the pages' {@code answers.d.ts} is generated. */
    record Route<A extends Record>(Class<A> responseType, Function<ConsoleRequest, A> work) {}

    /** The empty response to a successful change. */
    record Done() {}

    /** Creates the table with the core's routes. The options add theirs before the console starts. */
    public ConsoleApiRoutes() {
        view("cluster", ConsoleClusterPages.ClusterPage.class, request -> new ConsoleClusterPages(request).cluster());
        view("balance", ConsoleClusterPages.BalancePage.class, request -> new ConsoleClusterPages(request).balance());
        view("health", ConsoleClusterPages.Health.class, request -> new ConsoleClusterPages(request).health());
        view("broker", ConsoleBrokerPages.BrokerPage.class, request -> new ConsoleBrokerPages(request).broker());
        view("events", ConsoleClusterPages.EventList.class, request -> new ConsoleClusterPages(request).events());
        view("history", ConsoleChartPages.Charts.class, request -> new ConsoleChartPages(request).history());
        change(
                "drain-broker",
                ConsoleClusterActions.Drained.class,
                request -> new ConsoleClusterActions(request).drain());
        change("configure-broker", request -> new ConsoleClusterActions(request).configure());
        change("undrain-broker", request -> new ConsoleClusterActions(request).undrain());
        change("forget-broker", request -> new ConsoleClusterActions(request).forget());
        change("begin-maintenance", request -> new ConsoleClusterActions(request).beginMaintenance());
        change("end-maintenance", request -> new ConsoleClusterActions(request).endMaintenance());
        change("replace-broker", request -> new ConsoleClusterActions(request).replace());
        change("cancel-retirement", request -> new ConsoleClusterActions(request).cancelRetirement());
        change("add-voter", request -> new ConsoleClusterActions(request).addVoter());
        change("remove-voter", request -> new ConsoleClusterActions(request).removeVoter());
        change("make-controller", request -> new ConsoleClusterActions(request).makeController());
        change("cancel-move", request -> new ConsoleClusterActions(request).cancelMove());

        view("topics", ConsoleTopicPages.TopicList.class, request -> new ConsoleTopicPages(request).topics());
        view("topic", ConsoleTopicPages.TopicPage.class, request -> new ConsoleTopicPages(request).topic());
        view("consumers", ConsoleChartPages.ReaderList.class, request -> new ConsoleChartPages(request).consumers());
        view("moves", ConsoleTopicPages.MoveList.class, request -> new ConsoleTopicPages(request).moves());
        change("create-topic", request -> new ConsoleTopicActions(request).create());
        change("configure-topic", request -> new ConsoleTopicActions(request).configure());
        change("grow-topic", request -> new ConsoleTopicActions(request).grow());
        change("delete-topic", request -> new ConsoleTopicActions(request).delete());
        change("produce", ConsoleTopicActions.Produced.class, request -> new ConsoleTopicActions(request).produce());

        GroupLagSampleCache samples = new GroupLagSampleCache();
        view("groups", ConsoleGroupPages.GroupList.class, request -> new ConsoleGroupPages(request).list());
        view("group", ConsoleGroupPages.GroupPage.class, request -> new ConsoleGroupPages(request).group(samples));
        view(
                "reset-plan",
                ConsoleGroupActions.ResetPlan.class,
                request -> new ConsoleGroupActions(request).resetPlan());
        change("reset", ConsoleGroupActions.FormerOffsets.class, request -> new ConsoleGroupActions(request).reset());
        change("delete-offsets", request -> new ConsoleGroupActions(request).deleteOffsets());
        change("delete-group", request -> new ConsoleGroupActions(request).delete());

        view(
                "transactions",
                ConsoleTransactionPages.TransactionList.class,
                request -> new ConsoleTransactionPages(request.admin().transactions(), request.query()).list());

        view("clients", ConsoleClientPages.ClientList.class, request -> new ConsoleClientPages(request).clients());
        view("users", ConsoleSecurityPages.UserList.class, request -> new ConsoleSecurityPages(request).users());
        view("roles", ConsoleRolePages.RoleList.class, request -> new ConsoleRolePages(request).roles());
        view("role", ConsoleRolePages.RolePage.class, request -> new ConsoleRolePages(request).role());
        view("rights", ConsoleRolePages.OwnRights.class, request -> new ConsoleRolePages(request).ownRights());
        view("acls", ConsoleSecurityPages.AclList.class, request -> new ConsoleSecurityPages(request).acls());
        view("quotas", ConsoleSecurityPages.QuotaList.class, request -> new ConsoleSecurityPages(request).quotas());
        change("create-user", request -> new ConsoleSecurityActions(request).createUser());
        change("set-password", request -> new ConsoleSecurityActions(request).setPassword());
        change(
                "set-roles",
                ConsoleSecurityActions.Warned.class,
                request -> new ConsoleSecurityActions(request).setRoles());
        change(
                "add-group",
                ConsoleSecurityActions.Warned.class,
                request -> new ConsoleSecurityActions(request).addGroup());
        change("block-user", request -> new ConsoleSecurityActions(request).block());
        change("unblock-user", request -> new ConsoleSecurityActions(request).unblock());
        change("delete-user", request -> new ConsoleSecurityActions(request).deleteUser());
        change(
                "create-acl",
                ConsoleSecurityActions.Warned.class,
                request -> new ConsoleSecurityActions(request).createAcl());
        change(
                "set-quota",
                ConsoleSecurityActions.Warned.class,
                request -> new ConsoleSecurityActions(request).setQuota());
        change("delete-acl", request -> new ConsoleSecurityActions(request).deleteAcl());
        change("delete-quota", request -> new ConsoleSecurityActions(request).deleteQuota());
    }

    /**
     * Adds an option's entry to the menu.
     *
     * @param file a script in the resource folder {@code console}, whose default export is a {@code MenuEntry}
     */
    public void pages(String file) {
        pageFiles.add(file);
    }

    /** Returns the script {@code option-pages.js}, which gives the browser the options' entries. */
    String optionPages() {
        StringBuilder imports = new StringBuilder();
        List<String> names = new ArrayList<>();
        for (String file : pageFiles) {
            names.add("entry" + names.size());
            imports.append("import " + names.getLast() + " from \"./" + file + "\";\n");
        }
        return imports + "export const OPTION_ENTRIES = [" + String.join(", ", names) + "];\n";
    }

    /** Adds a GET route. */
    public <A extends Record> void view(String path, Class<A> responseType, Function<ConsoleRequest, A> work) {
        add(views, path, new Route<>(responseType, work));
    }

    /** Adds a POST route. */
    public <A extends Record> void change(String path, Class<A> responseType, Function<ConsoleRequest, A> work) {
        add(changes, path, new Route<>(responseType, work));
    }

    private static <R> void add(Map<String, R> routes, String path, R route) {
        if (routes.putIfAbsent(path, route) != null) {
            throw new IllegalArgumentException("the console has two routes for " + path);
        }
    }

    /** Adds a POST route with an empty response. */
    public void change(String path, Consumer<ConsoleRequest> work) {
        change(path, Done.class, request -> {
            work.accept(request);
            return new Done();
        });
    }

    /** Returns the response type of each path, including those that {@link ConsoleHandler} serves itself. */
    Map<String, Class<?>> responseTypes() {
        Map<String, Class<?>> responseTypes = new TreeMap<>();
        responseTypes.put("records", ConsoleRecordSearch.ScanStep.class);
        responseTypes.put("access", ConsoleHandler.CurrentUser.class);
        responseTypes.put("sign-in", Done.class);
        responseTypes.put("sign-in-options", ConsoleHandler.SignInOptions.class);
        responseTypes.put("sign-out", Done.class);
        views.forEach((path, route) -> responseTypes.put(path, route.responseType()));
        changes.forEach((path, route) -> responseTypes.put(path, route.responseType()));
        return responseTypes;
    }
}
