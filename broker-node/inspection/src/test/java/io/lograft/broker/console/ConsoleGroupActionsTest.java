package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.http.WebResponse;
import io.lograft.client.LograftException;
import org.junit.jupiter.api.Test;

class ConsoleGroupActionsTest {
    @Test
    void aResetForAHiddenTopicIsForbiddenBeforeTheClusterIsAsked() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(AccessRule.allow("alice", Operation.READ, "group:g"));
        ConsoleGroupActions pages = new ConsoleGroupActions(
                null, access.caller("alice", ""), ConsoleQueryParameters.parse("group=g&offsets=secret:0%3D5"));

        assertThatThrownBy(pages::reset)
                .isInstanceOfSatisfying(
                        LograftException.class,
                        refused -> assertThat(
                                        WebResponse.refusal(refused.failure()).status())
                                .isEqualTo(403));
    }
}
