package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.cli.Deadline;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.table.column.IcebergMetadataColumns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.junit.jupiter.api.Test;

final class TableWorkerStartPolicyTest {
    private final IOException down = new IOException("cannot connect");

    private long nowNs;
    private final TableWorkerStartPolicy start =
            new TableWorkerStartPolicy(() -> new Deadline(Duration.ofNanos(10), () -> nowNs), false);
    private final TableWorkerStartPolicy job =
            new TableWorkerStartPolicy(() -> new Deadline(Duration.ofNanos(10), () -> nowNs), true);

    @Test
    void theTimeoutCountsFromTheFirstFailure() {
        nowNs = 100;
        assertThat(start.roundFailed("t", down)).isTrue();
        assertThat(start.fatalFailure()).isEmpty();

        nowNs = 110;
        start.roundFailed("t", down);

        assertThat(start.fatalFailure().orElseThrow()).hasMessage("t: cannot connect");
    }

    @Test
    void aForgottenSubjectEndsAJobButNoService() throws Exception {
        TableRig rig = new TableRig().avroFields("{'name':'id','type':'int'}").plain("{'id':8}");

        Throwable failure = catchThrowable(rig::commit);

        assertThat(failure).hasMessageContaining("--subject orders-value");
        assertThat(job.endsTable(failure)).isTrue();
        assertThat(start.endsTable(failure)).isFalse();
        assertThat(job.endsTable(down)).isFalse();
    }

    @Test
    void aDroppedColumnEndsAJob() throws Exception {
        TableRig rig = new TableRig();
        rig.plain("a").commit();
        rig.lake
                .table()
                .updateSchema()
                .deleteColumn(IcebergMetadataColumns.EPOCH)
                .commit();

        Throwable failure = catchThrowable(rig.plain("b")::commit);

        assertThat(failure).hasMessageContaining("was dropped or renamed");
        assertThat(job.endsTable(failure)).isTrue();
    }

    @Test
    void afterTheTimeoutAJobCountsTheFailuresOfEachTable() {

        assertThat(job.roundFailed("t", down)).isTrue();

        nowNs = 10;

        assertThat(job.roundFailed("t", down)).isFalse();
        assertThat(job.fatalFailure()).isEmpty();
    }

    @Test
    void aWrongKeyEndsTheStartAtOnce() {
        ObjectStoreException refusal = ObjectStoreException.wrongCredentials("the secret key is wrong");

        start.roundFailed("t", new UncheckedIOException(new IOException(refusal.getMessage(), refusal)));

        assertThat(start.fatalFailure().orElseThrow()).hasMessage("t: the secret key is wrong");
    }

    @Test
    void aMissingAclEndsTheStartAtOnce() {
        start.roundFailed("t", new LograftException(ErrorCode.TOPIC_AUTHORIZATION_FAILED, "may not read"));

        assertThat(start.fatalFailure().orElseThrow()).hasMessageContaining("may not read");
    }

    @Test
    void nothingEndsAWorkerThatHasStarted() {
        start.roundSucceeded();

        assertThat(start.roundFailed("t", new NotAuthorizedException("expired")))
                .isFalse();
        assertThat(start.fatalFailure()).isEmpty();
    }
}
