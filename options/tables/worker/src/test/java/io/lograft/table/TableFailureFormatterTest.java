package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.iceberg.exceptions.ForbiddenException;
import org.junit.jupiter.api.Test;

class TableFailureFormatterTest {
    @Test
    void aQuotedRequestIsLeftOutBecauseItHasTheSessionToken() {
        String answer =
                "Check your key.\\n\\nThe Canonical String should have been\\n'GET\\nx-amz-security-token:secret\\n'";

        assertThat(TableFailureFormatter.of(new ForbiddenException("%s", answer)))
                .isEqualTo("the catalog has failed: Check your key.");
    }
}
