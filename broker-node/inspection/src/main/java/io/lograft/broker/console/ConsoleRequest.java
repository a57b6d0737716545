package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.Caller;
import io.lograft.broker.report.FindingRules;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import java.util.List;
import java.util.Optional;

/**
 * A request to the web console's JSON API, with its caller.
 *
 * @param query the parameters of the URL and of a form in the body
 * @param cluster calls the brokers on the caller's behalf, so that they check the caller's permissions
 * @param mayChange false if the console accepts no changes from this browser
 * @param findingRules those of the broker's options
 */
public record ConsoleRequest(
        ConsoleQueryParameters query,
        Caller caller,
        Lograft cluster,
        boolean mayChange,
        List<FindingRules> findingRules) {

    public Admin admin() {
        return cluster.admin();
    }

    /**
     * Returns why a button is disabled, or empty if it is not. This is only for display: the brokers authorize the
     * change itself.
     */
    public Optional<String> denial(Operation operation, Resource resource) {
        if (!mayChange) {
            return denial();
        }
        Operation named = operation == Operation.ALTER_ACCESS ? Operation.ALTER : operation;
        return caller.may(operation, resource)
                ? Optional.empty()
                : Optional.of("you need the right to " + named.word() + " " + resource);
    }

    /** Returns why the console accepts no change from this browser, or empty if it does. */
    public Optional<String> denial() {
        return mayChange ? Optional.empty() : Optional.of(ConsoleAccessPolicy.CHANGES_DENIED_MESSAGE);
    }

    /**
     * Returns why a button is disabled whose resource the user has yet to name, or empty if some name may work.
     *
     * @param right what the button does, such as "create topics"
     * @param types those on which an ACL can allow that
     */
    public Optional<String> denialOfAll(String right, Operation operation, Resource.Type... types) {
        AclEvaluator acls = caller.authorizer().acls();
        boolean mayHaveRight = !caller.authorizer().isEnforcing()
                || acls.isSuperUser(caller.identity())
                || acls.rulesOf(caller.identity()).stream()
                        .anyMatch(rule -> !rule.isDeny()
                                && rule.operation().implies(operation)
                                && List.of(types).contains(rule.resource().type()));
        return denial().or(() -> mayHaveRight ? Optional.empty() : Optional.of("you need the right to " + right));
    }
}
