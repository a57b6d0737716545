package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.FlushMode;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadAfterAcknowledgementTest {
    @Test
    void aRecordIsReadableAtTheMomentOfItsAcknowledgement() throws IOException {
        HostFixture broker = new HostFixture();
        broker.start();
        DesiredReplicaState spec = DiskTroubleTest.spec(0, FlushMode.COMMIT);
        broker.configure(spec);
        ReplicaRuntime partition = broker.running(spec);
        BatchBuilder builder = new BatchBuilder(1 << 10);
        builder.append(1_000, null, new byte[1]);
        ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
        List<Long> readableEnds = new ArrayList<>();

        partition.produce(ProduceBatchRequestFixture.request(
                batch,
                BatchHeader.read(batch, 0),
                RequiredAcks.ALL,
                0,
                20_000,
                -1,
                (outcome, appendTimeMs) -> readableEnds.add(partition.view().highWatermark()),
                () -> {}));
        broker.pass(0);

        assertThat(readableEnds).containsExactly(1L);
    }
}
