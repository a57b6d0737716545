package io.lograft.broker.console;

import io.lograft.client.Admin;
import io.lograft.client.BrokerDrain;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Handles the web console's requests that configure, drain, replace or remove brokers, change voters, and cancel reassignments.
 */
public record ConsoleClusterActions(Admin admin, ConsoleQueryParameters query) {
    /** Limits the wait, during which a request holds one of the console's few slots. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(20);

    ConsoleClusterActions(ConsoleRequest request) {
        this(request.admin(), request.query());
    }

    record Drained(int leadershipsLeft, boolean isComplete) {}

    Drained drain() {
        BrokerDrain drain = admin.drainBroker(query.id("id"));
        return new Drained(drain.leadershipsLeft(), drain.isComplete());
    }

    /** Without the parameter "id", the change is for all brokers. Without "to", it removes the setting. */
    void configure() {
        String name = query.required("setting");
        boolean isSet = query.values().containsKey("to");
        Map<String, String> set = isSet ? Map.of(name, query.text("to").strip()) : Map.of();
        List<String> removed = isSet ? List.of() : List.of(name);
        if (query.values().containsKey("id")) {
            admin.operations().alterBroker(query.id("id"), set, removed);
        } else {
            admin.operations().alterBrokers(set, removed);
        }
    }

    void undrain() {
        admin.undrainBroker(query.id("id"));
    }

    void forget() {
        admin.forgetBroker(query.id("id"));
    }

    void beginMaintenance() {
        int hours = query.id("hours");
        if (hours == 0) {
            throw new LograftException(ErrorCode.INVALID_REQUEST, "a maintenance lasts an hour or more");
        }
        admin.balance().beginMaintenance(query.id("id"), Duration.ofHours(hours));
    }

    void endMaintenance() {
        admin.balance().endMaintenance(query.id("id"));
    }

    void replace() {
        admin.balance().replace(query.id("id"), query.id("successor"), 0);
    }

    void cancelRetirement() {
        admin.balance().cancelRetirement(query.id("id"));
    }

    void addVoter() {
        admin.addVoter(query.id("id"), WAIT_MAX);
    }

    void removeVoter() {
        admin.removeVoter(query.id("id"), WAIT_MAX);
    }

    void makeController() {
        admin.transferMetadataLeadership(query.id("id"), WAIT_MAX);
    }

    void cancelMove() {
        TopicPartition partition = new TopicPartition(query.required("topic"), query.id("partition"));
        admin.cancelReassignments(List.of(partition)).getFirst().refusal().ifPresent(refusal -> {
            throw refusal;
        });
    }
}
