package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.table.IcebergTableStatus;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IcebergTableTaskReportTest {
    private static final IcebergTableStatus GOOD = IcebergTableStatus.unread("customers");
    private static final String STORED =
            GOOD.withDifference("2 rows may differ").encoded();

    @Test
    void aDifferenceStaysUntilTheTableIsLoaded() {
        IcebergTableTaskReport waiting =
                IcebergTableTaskReport.unread("customers").in(IcebergTableStatus.State.WAITING, "no catalog");

        assertThat(waiting.noteAfter(STORED)).isEqualTo(waiting.note().withDifference("2 rows may differ"));
        assertThat(waiting.noteAfter("")).isEqualTo(waiting.note());
        assertThat(new IcebergTableTaskReport(GOOD, Map.of(), true).noteAfter(STORED))
                .isEqualTo(GOOD);
    }
}
