package io.lograft.broker.console.remote;

import io.lograft.broker.console.ConsoleQueryParameters;
import io.lograft.broker.console.ConsoleRequest;
import io.lograft.broker.report.remote.RestoreRiskFormatter;
import io.lograft.client.RestoreAdmin;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles the web console's requests that restore or purge a deleted topic. */
record ConsoleRestoreActions(ConsoleRequest visit) {
    record Restored(List<String> warnings) {}

    Restored restore() {
        ConsoleQueryParameters query = visit.query();
        String name = query.required("topic");
        RestoreAdmin.RestoredTopicReport report = visit.admin()
                .restores()
                .restoreTopicAs(
                        name,
                        Optional.of(TopicId.parse(query.required("id"))),
                        query.text("as").isEmpty() ? name : query.text("as"));
        List<String> warnings = new ArrayList<>(report.notes());
        warnings.addAll(RestoreRiskFormatter.lines(report.groupsAtRisk()));
        return new Restored(warnings);
    }

    void purge() {
        ConsoleQueryParameters query = visit.query();
        visit.admin().restores().purgeTopic(query.required("topic"), Optional.of(TopicId.parse(query.required("id"))));
    }
}
