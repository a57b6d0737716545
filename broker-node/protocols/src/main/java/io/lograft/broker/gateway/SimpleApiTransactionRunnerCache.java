package io.lograft.broker.gateway;

import io.lograft.client.LograftException;
import io.lograft.client.TransactionException;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactResponse;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * Caches the transactional producers that the broker runs for clients of the simple API. It keeps those of the most
 * recently used transactional ids, so that the next call need not initialize its id again. Thread-safe.
 */
final class SimpleApiTransactionRunnerCache {
    private static final int IDLE_MAX = 64;

    private final Function<String, SimpleApiTransactionRunner> starter;
    /** The idle runners, least recently used first. */
    private final SequencedMap<String, SimpleApiTransactionRunner> idle = new LinkedHashMap<>();

    SimpleApiTransactionRunnerCache(Function<String, SimpleApiTransactionRunner> starter) {
        this.starter = starter;
    }

    TransactResponse transact(TransactRequest request) {
        SimpleApiTransactionRunner kept = take(request.getTransactionalId());
        if (kept != null) {
            try {
                return transact(kept, request);
            } catch (LograftException e) {
                // The client has used the id at another broker meanwhile, or the id has expired. Nothing was committed.
                if (e.code() != ErrorCode.PRODUCER_FENCED && e.code() != ErrorCode.UNKNOWN_TRANSACTIONAL_ID) {
                    throw e;
                }
            }
        }
        return transact(starter.apply(request.getTransactionalId()), request);
    }

    private TransactResponse transact(SimpleApiTransactionRunner runner, TransactRequest request) {
        TransactResponse response;
        try {
            response = runner.transact(request);
        } catch (RuntimeException e) {
            runner.close();
            // The SDK's advice after the cause is about its producer, which the client does not have.
            throw e instanceof TransactionException failed
                    ? new LograftException(failed.failure().withoutAdvice(), failed)
                    : e;
        }
        keep(request.getTransactionalId(), runner).ifPresent(SimpleApiTransactionRunner::close);
        return response;
    }

    private synchronized SimpleApiTransactionRunner take(String transactionalId) {
        return idle.remove(transactionalId);
    }

    /** Puts a runner in the cache, and returns the one that was evicted, if any. */
    private synchronized Optional<SimpleApiTransactionRunner> keep(
            String transactionalId, SimpleApiTransactionRunner runner) {
        SimpleApiTransactionRunner replaced = idle.put(transactionalId, runner);
        return Optional.ofNullable(
                idle.size() > IDLE_MAX ? idle.pollFirstEntry().getValue() : replaced);
    }
}
