package io.lograft.broker.console;

import io.lograft.broker.report.Json;
import io.lograft.client.Admin;
import io.lograft.client.BrokerDrain;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The changes of brokers, of their votes, and of moves. */
record ClusterActions(Admin admin, Query query) {
    /** A request holds one of the console's few turns while it waits. */
    static final Duration WAIT_MAX = Duration.ofSeconds(20);

    ClusterActions(Visit visit) {
        this(visit.admin(), visit.query());
    }

    Map<String, Object> drain() {
        BrokerDrain drain = admin.drainBroker(query.id("id"));
        return Json.object("leadershipsLeft", drain.leadershipsLeft(), "isComplete", drain.isComplete());
    }

    Map<String, Object> forget() {
        admin.forgetBroker(query.id("id"));
        return Json.object();
    }

    Map<String, Object> addVoter() {
        admin.addVoter(query.id("id"), WAIT_MAX);
        return Json.object();
    }

    Map<String, Object> removeVoter() {
        admin.removeVoter(query.id("id"), WAIT_MAX);
        return Json.object();
    }

    Map<String, Object> makeController() {
        admin.transferMetadataLeadership(query.id("id"), WAIT_MAX);
        return Json.object();
    }

    Map<String, Object> cancelMove() {
        TopicPartition partition = new TopicPartition(query.required("topic"), query.id("partition"));
        admin.cancelReassignments(List.of(partition)).getFirst().refusal().ifPresent(refusal -> {
            throw refusal;
        });
        return Json.object();
    }
}
