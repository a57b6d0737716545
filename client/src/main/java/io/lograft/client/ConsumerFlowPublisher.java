package io.lograft.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The {@code Flow.Publisher} of a consumer's records. It serves one subscriber on a dedicated thread. It polls one
 * requested record at a time, so a commit in {@code onNext} never covers a record that the subscriber has not received.
 * It handles rebalances even without demand. Any thread may subscribe, request and cancel.
 */
final class ConsumerFlowPublisher implements Flow.Publisher<ConsumerRecord> {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration IDLE = Duration.ofMillis(100);

    private final Consumer consumer;
    private final AtomicBoolean isTaken = new AtomicBoolean();

    ConsumerFlowPublisher(Consumer consumer) {
        this.consumer = consumer;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ConsumerRecord> subscriber) {
        Subscription subscription = new Subscription(subscriber);
        if (!isTaken.compareAndSet(false, true)) {
            subscription.cancel();
            subscriber.onSubscribe(subscription);
            subscriber.onError(new IllegalStateException("a consumer publishes to one subscriber"));
            return;
        }
        subscriber.onSubscribe(subscription);
        Thread.ofPlatform().daemon().name("lograft-publisher").start(subscription::run);
    }

    /** The subscriber's demand. */
    private final class Subscription implements Flow.Subscription {
        private final Flow.Subscriber<? super ConsumerRecord> subscriber;
        private final ReentrantLock lock = new ReentrantLock();
        private final Condition changed = lock.newCondition();
        private long demand;
        private boolean isCancelled;
        private IllegalArgumentException misuse;

        private Subscription(Flow.Subscriber<? super ConsumerRecord> subscriber) {
            this.subscriber = subscriber;
        }

        @Override
        public void request(long count) {
            lock.lock();
            try {
                if (count <= 0) {
                    misuse = new IllegalArgumentException("a demand of " + count + " records");
                } else {
                    demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
                }
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void cancel() {
            lock.lock();
            try {
                isCancelled = true;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }

        private void run() {
            try (consumer) {
                while (!isCancelled()) {
                    List<ConsumerRecord> polled = consumer.poll(POLL, awaitDemand() ? 1 : 0);
                    if (!polled.isEmpty() && !isCancelled()) {
                        subscriber.onNext(polled.getFirst());
                        servedOne();
                    }
                }
            } catch (RuntimeException e) {
                if (isCancelled()) {
                    return;
                }
                if (e instanceof IllegalStateException && consumer.lifecycle().isEnding()) {
                    subscriber.onComplete();
                } else {
                    subscriber.onError(e);
                }
            }
        }

        private boolean isCancelled() {
            lock.lock();
            try {
                return isCancelled;
            } finally {
                lock.unlock();
            }
        }

        /**
         * Returns false after a short while without demand. Throws if the subscriber made an invalid request.
         */
        private boolean awaitDemand() {
            lock.lock();
            try {
                long leftNs = IDLE.toNanos();
                while (demand == 0 && !isCancelled && misuse == null && leftNs > 0) {
                    leftNs = changed.awaitNanos(leftNs);
                }
                if (misuse != null) {
                    throw misuse;
                }
                return demand > 0;
            } catch (InterruptedException e) {
                isCancelled = true;
                Thread.currentThread().interrupt();
                return false;
            } finally {
                lock.unlock();
            }
        }

        private void servedOne() {
            lock.lock();
            try {
                demand = demand == Long.MAX_VALUE ? demand : demand - 1;
            } finally {
                lock.unlock();
            }
        }
    }
}
