package io.lograft.broker.console;

import io.lograft.broker.access.Audit;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.report.Json;
import io.lograft.client.LograftException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records who has changed what through the console. */
final class ConsoleAudit {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleAudit.class);
    /** Passwords, and the contents of records. */
    private static final Set<String> HIDDEN = Set.of("password", "key", "value", "headers");

    private ConsoleAudit() {}

    /**
     * Runs a change and audits it. A rejected change is not recorded, because nothing has changed, and the broker that
     * denies a permission audits that itself.
     */
    static Record recording(Visit visit, Supplier<Record> change) {
        try {
            Record answer = change.get();
            write(visit, "done");
            return answer;
        } catch (LograftException failed) {
            if (failed.code().isRetriable()) {
                // After a time-out the change may have been made all the same.
                write(visit, failed.code().name());
            }
            throw failed;
        }
    }

    private static void write(Visit visit, String outcome) {
        Caller caller = visit.caller();
        Map<String, String> asked = new TreeMap<>(visit.query().values());
        asked.replaceAll((name, value) -> HIDDEN.contains(name) ? "(hidden)" : value);
        String details = Json.write(asked);
        if (caller.gatekeeper().mode() == SecurityMode.OPEN) {
            // An open cluster has no audit log.
            LOG.info(
                    "console: {} from {} {}: {}",
                    caller.request(),
                    caller.identity().host(),
                    details,
                    outcome);
        } else {
            caller.gatekeeper()
                    .audit()
                    .write(
                            Audit.Event.CHANGE,
                            caller.identity(),
                            "request",
                            caller.request(),
                            "details",
                            details,
                            "outcome",
                            outcome);
        }
    }
}
