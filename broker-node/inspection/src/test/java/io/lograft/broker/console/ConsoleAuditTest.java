package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsoleAuditTest {
    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final ConsoleRequest request = new ConsoleRequest(
            ConsoleQueryParameters.parse("user=bob%0Afake&password=hush&key=hush&value=hush&headers=hush"),
            access.caller("alice", ""),
            null,
            true,
            List.of());

    @Test
    void aChangeIsOneLineWithItsUserAndWithoutSecrets() {
        ConsoleAudit.recording(request, ConsoleApiRoutes.Done::new);

        assertThat(access.audited)
                .singleElement()
                .asString()
                .contains("\"user\":\"alice\"", "bob", "\"outcome\":\"done\"")
                .doesNotContain("hush", "\n");
    }

    @Test
    void aChangeThatMayHaveBeenMadeIsAuditedAndARefusedOneIsNot() {
        fail(ErrorCode.INVALID_REQUEST);
        fail(ErrorCode.REQUEST_TIMED_OUT);

        assertThat(access.audited).singleElement().asString().contains("REQUEST_TIMED_OUT");
    }

    private void fail(ErrorCode code) {
        assertThatThrownBy(() -> ConsoleAudit.recording(request, () -> {
                    throw new LograftException(code, "no");
                }))
                .isInstanceOf(LograftException.class);
    }
}
