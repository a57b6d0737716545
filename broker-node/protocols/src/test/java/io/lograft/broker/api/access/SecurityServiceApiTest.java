package io.lograft.broker.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.lograft.access.AccessEntry;
import io.lograft.access.RoleMember;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.proto.v1.DescribeAccessRequest;
import io.lograft.proto.v1.DescribeAccessResponse;
import io.lograft.proto.v1.UseConsoleSessionResponse;
import io.lograft.wire.AccessItems;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker whose metadata lags describes users and ACLs. */
final class SecurityServiceApiTest {
    private static final AccessEntry OLD = new RoleMember("viewer", "alice");
    private static final AccessEntry NEW = new RoleMember("admin", "alice");
    private static final DescribeAccessRequest CURRENT =
            DescribeAccessRequest.newBuilder().setRequireCurrent(true).build();

    private final TestAccess access = new TestAccess(SecurityMode.OPEN);
    private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    private final SecurityServiceApi service = new SecurityServiceApi(
            access.authorizer,
            new UserAclQuotaChangeService(command -> new CompletableFuture<>()),
            () -> caughtUp,
            CompletableFuture::new,
            _ -> UseConsoleSessionResponse.getDefaultInstance());

    @BeforeEach
    void knowTheOldEntry() {
        access.put(OLD);
    }

    @Test
    void currentEntriesIncludeWhatTheBrokerHadNotAppliedYet() {
        CompletableFuture<List<AccessEntry>> answer = describe(CURRENT);

        access.put(NEW);
        caughtUp.complete(null);

        assertThat(answer.getNow(List.of())).containsExactlyInAnyOrder(OLD, NEW);
    }

    @Test
    void withoutAControllerOnlyAListingIsAnswered() {
        caughtUp.completeExceptionally(new IOException("no controller"));

        assertThat(describe(DescribeAccessRequest.getDefaultInstance())).isCompletedWithValue(List.of(OLD));
        assertThat(describe(CURRENT).exceptionNow()).hasMessageContaining("no controller confirmed");
    }

    private CompletableFuture<List<AccessEntry>> describe(DescribeAccessRequest request) {
        CompletableFuture<List<AccessEntry>> answer = new CompletableFuture<>();
        service.describeAccess(request, new StreamObserver<>() {
            @Override
            public void onNext(DescribeAccessResponse response) {
                answer.complete(AccessItems.entries(response.getItemsList()));
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        return answer;
    }
}
