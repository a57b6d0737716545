package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import java.util.Optional;

/**
 * A request below {@code /api/} with its sender.
 *
 * @param query the parameters of the URL and of a form in the body
 * @param cluster calls the brokers on the sender's behalf, so they check the sender's rights
 * @param mayChange false if the console takes no changes from this browser
 */
record Visit(Query query, Caller caller, Lograft cluster, boolean mayChange) {

    Admin admin() {
        return cluster.admin();
    }

    /** Why a button is disabled, or empty if it is not. This only informs: the brokers judge the change itself. */
    Optional<String> denial(Operation operation, Resource resource) {
        if (!mayChange) {
            return denial();
        }
        Operation named = operation == Operation.ALTER_ACCESS ? Operation.ALTER : operation;
        return caller.may(operation, resource)
                ? Optional.empty()
                : Optional.of("you need the right to " + named.word() + " " + resource);
    }

    /** The same for a change whose resource the user has yet to name. */
    Optional<String> denial() {
        return mayChange ? Optional.empty() : Optional.of(ConsoleAccess.WHO_CHANGES);
    }
}
