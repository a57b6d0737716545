package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.Quota;
import io.lograft.client.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the console makes of the fields of its dialogs. */
class FormsTest {
    @Test
    void aRecordHasTheBytesThatWereTyped() {
        ProducerRecord record = ConsoleTopicActions.record(ConsoleQueryParameters.parse(
                "topic=t&key=00+fF&keyFormat=hex&valueFormat=null&headers=a=b=c%0A%0Aa=&partition=2"));

        assertThat(record.key()).containsExactly(0, -1);
        assertThat(record.value()).isNull();
        assertThat(record.partition()).isEqualTo(2);
        assertThat(record.headers()).extracting(header -> header.value().length).containsExactly(3, 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            value=x                           | topic is missing
            topic=t&value=f&valueFormat=hex   | the value is not pairs of hexadecimal digits
            topic=t&key=zz&keyFormat=hex      | the key is not pairs of hexadecimal digits
            topic=t&headers=alone             | headers has the line 'alone'
            topic=t&partition=x               | partition is 'x'
            topic=t&partition=-3              | partition is -3
            """)
    void aWrongRecordIsRefusedWithItsCause(String form, String cause) {
        assertThatThrownBy(() -> ConsoleTopicActions.record(ConsoleQueryParameters.parse(form)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void aCountDoesNotWrapAround() {
        assertThatThrownBy(() ->
                        ConsoleQueryParameters.parse("partitions=4294967297").count("partitions", 0))
                .hasMessageContaining("partitions is 4294967297");
    }

    @Test
    void anAclNeedsToSayWhetherItAllows() {
        String form = "principal=bob&operation=read&resource=topic:shop-*";

        assertThat(ConsoleSecurityActions.rule(ConsoleQueryParameters.parse(form + "&permission=deny")))
                .hasToString("deny User:bob to read topic:shop-*");
        assertThatThrownBy(() -> ConsoleSecurityActions.rule(ConsoleQueryParameters.parse(form)))
                .hasMessageContaining("allow or deny");
    }

    @Test
    void aStarInAQuotaMeansEachUser() {
        assertThat(ConsoleSecurityActions.quota(
                        ConsoleQueryParameters.parse("user=*&quota=producer_byte_rate&limit=5")))
                .isEqualTo(new Quota(new Quota.Owner(Quota.Owner.EACH, ""), Quota.Kind.PRODUCER_BYTE_RATE, 5));
    }
}
