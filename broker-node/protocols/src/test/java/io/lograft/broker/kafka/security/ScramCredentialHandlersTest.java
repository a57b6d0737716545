package io.lograft.broker.kafka.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.ServedBroker;
import java.util.List;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ScramCredentialHandlersTest {
    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aUserThatIsNamedTwiceIsADuplicate() {
        var user = new DescribeUserScramCredentialsRequestData.UserName().setName("nobody");
        var answer = (DescribeUserScramCredentialsResponseData) broker.ask(
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                new DescribeUserScramCredentialsRequestData().setUsers(List.of(user, user)));
        assertThat(answer.results())
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(Errors.DUPLICATE_RESOURCE);
    }

    @Test
    void anEmptyNameIsUnacceptable() {
        var deletion = new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                .setName("")
                .setMechanism((byte) 1);
        var answer = (AlterUserScramCredentialsResponseData) broker.ask(
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion)));
        assertThat(Errors.forCode(answer.results().getFirst().errorCode())).isEqualTo(Errors.UNACCEPTABLE_CREDENTIAL);
    }
}
