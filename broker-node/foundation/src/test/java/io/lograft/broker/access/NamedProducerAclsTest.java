package io.lograft.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NamedProducerAclsTest {
    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);

    @Test
    void aNameWithoutAnAclIsFreeForProducersAlone() {
        access.put(AccessRule.allow("carol", Operation.DESCRIBE, "transactional-id:*"));

        assertThat(allowed("pay-1")).containsExactly("admin", "alice", "bob", "carol");
        assertThat(allowedByHash("pay-1")).containsExactly("admin", "alice", "bob", "carol");
        assertThat(access.caller("alice", "").may(Operation.WRITE, Resource.parse("transactional-id:pay-1")))
                .isFalse();
    }

    @Test
    void aPrefixReservesItsNames() {
        access.put(write("alice", "pay-*"));

        assertThat(allowed("pay-1")).containsExactly("admin", "alice");
        assertThat(allowed("other")).containsExactly("admin", "alice", "bob", "carol");
    }

    @Test
    void aWildcardReservesAllNames() {
        access.put(write("alice", "*"), write("carol", "pay-*"));

        assertThat(allowed("other")).containsExactly("admin", "alice");
        assertThat(allowedByHash("pay-1")).containsExactly("admin", "alice", "carol");
    }

    @Test
    void aDenialHoldsForItsUserWithAndWithoutTheName() {
        access.put(write("bob", "*").denying(), write("carol", "pay-*").denying());

        assertThat(allowed("pay-1")).containsExactly("admin", "alice");
        assertThat(allowed("other")).containsExactly("admin", "alice", "carol");
        assertThat(allowedByHash("pay-1")).containsExactly("admin", "alice");
    }

    @Test
    void aNameThatIsSpelledOutIsRecognisedByItsHash() {
        access.put(write("alice", "pay-1"));

        assertThat(allowedByHash("pay-1")).containsExactly("admin", "alice");
    }

    @Test
    void anotherNameBesideTheBatchIsRefused() {
        access.put(write("alice", "pay-*"));

        assertThat(access.caller("bob", "")
                        .authorizeProducer(batchOf("pay-1"), "other")
                        .map(Failure::code))
                .contains(ErrorCode.INVALID_REQUEST);
    }

    private static AccessRule write(String user, String names) {
        return AccessRule.allow(user, Operation.WRITE, "transactional-id:" + names);
    }

    private List<String> allowed(String name) {
        return users(caller -> caller.authorizeProducer(batchOf(name), name).isEmpty());
    }

    private List<String> allowedByHash(String name) {
        return users(caller -> caller.authorizeProducer(batchOf(name), "").isEmpty());
    }

    private List<String> users(Predicate<Caller> isAllowed) {
        return Stream.of("admin", "alice", "bob", "carol")
                .filter(user -> isAllowed.test(access.caller(user, "")))
                .toList();
    }

    private static ByteBuffer batchOf(String name) {
        return ByteBuffer.allocate(BatchHeader.SIZE_BYTES)
                .putLong(BatchHeader.PRODUCER_ID_POSITION, NamedProducerId.of(name));
    }
}
