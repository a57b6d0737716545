package io.lograft.it.clients;

import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.SharedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A single receive ends before a worker would warn, so its empty answer has to name what it could not read. */
@Tag("clients")
@Tag("long")
class OfflineQueuePartitionTest {
    @RegisterExtension
    final SharedCluster shared = SharedCluster.forOneClass(3);

    @Test
    void anEmptyAnswerOverHttpNamesThePartitionWithoutALeader() {
        Operator operator = new Operator(shared.brokers());
        operator.runs("topic create mails --partitions 3 --replicas 1");
        operator.runs("queue create mailer --topic mails");
        Curl curl = Curl.at(shared.brokers(), 1).with("--include");

        shared.brokers().kill(List.of(3));

        Eventually.holds(Operator.WAIT, "a 204 has the warning", () -> {
            Curl.Answer answer = curl.post("/queues/mailer/receive?timeout=500", "");
            return answer.status() == 204 && answer.body().contains("Lograft-Warning: partition mails-");
        });
    }
}
