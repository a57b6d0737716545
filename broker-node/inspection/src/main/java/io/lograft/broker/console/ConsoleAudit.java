package io.lograft.broker.console;

import io.lograft.broker.access.AuditLogger;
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
    /** Passwords, schemas, and the contents of records. */
    private static final Set<String> HIDDEN = Set.of("password", "schema", "key", "value", "headers");

    private ConsoleAudit() {}

    /**
     * Runs a change and audits it. A rejected change is not recorded, because nothing has changed, and the broker that
     * denies a permission audits that itself.
     */
    static Record recording(ConsoleRequest request, Supplier<Record> change) {
        try {
            Record response = change.get();
            write(request, "done");
            return response;
        } catch (LograftException failed) {
            if (failed.code().isRetriable()) {
                // After a time-out the change may have been made all the same.
                write(request, failed.code().name());
            }
            throw failed;
        }
    }

    private static void write(ConsoleRequest request, String outcome) {
        Caller caller = request.caller();
        Map<String, String> parameters = new TreeMap<>(request.query().values());
        parameters.replaceAll((name, value) -> HIDDEN.contains(name) ? "(hidden)" : value);
        String details = Json.write(parameters);
        if (caller.authorizer().mode() == SecurityMode.OPEN) {
            // An open cluster has no audit log.
            LOG.info(
                    "console: {} from {} {}: {}",
                    caller.request(),
                    caller.identity().host(),
                    details,
                    outcome);
        } else {
            caller.authorizer()
                    .audit()
                    .write(
                            AuditLogger.Event.CHANGE,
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
