package io.lograft.broker.http;

import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * Limits the size and total memory of the request bodies at one HTTP port. A body is read before its sender is
 * authenticated, so the memory is divided among IP addresses instead of users.
 *
 * @param largeBytes the memory pool for bodies larger than {@link #SMALL_BYTES_MAX}. A body's bytes are charged as they
 *     arrive, and released when the request handler has returned
 */
record HttpBodyMemoryBudget(int bytesMax, TenantFairSharePool largeBytes) {
    static final int SMALL_BYTES_MAX = 64 << 10;

    private static final int LARGEST_OF_ADDRESS = 6;

    HttpBodyMemoryBudget(int bytesMax) {
        this(bytesMax, TenantFairSharePool.withShare((long) LARGEST_OF_ADDRESS * bytesMax));
    }

    /** Counts a body that is beyond the size limit, and returns its failure. */
    Failure tooLarge(String what, LimitRejectionCounter refusals) {
        Failure failure = refusals.refuse(OverloadLimitName.HTTP_BODY_SIZE, what + " may have " + bytesMax + " bytes");
        return HttpFailures.withStatus(failure.withCode(ErrorCode.INVALID_REQUEST), 413);
    }

    /** Counts a body for which the pool has no room, and returns its failure. */
    static Failure noRoom(LimitRejectionCounter refusals) {
        return HttpFailures.withHeader(
                refusals.refuse(OverloadLimitName.HTTP_BODY_MEMORY, "too many large requests are arriving; try again"),
                "Retry-After",
                1);
    }
}
