package io.lograft.broker.sim.tiering;

import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.SimWorld;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The object store that all brokers of a run share. It keeps what it has stored, but it refuses calls, loses answers,
 * stalls, and carries out calls after their callers have given up.
 */
public final class SimBucket {
    private static final int TIME_LIMIT_MS = 3_000;
    private static final int LATE_MS_MAX = 8_000;

    /** What happens to a call. */
    enum Trouble {
        NONE,
        REFUSED,
        ANSWER_LOST,
        ANSWERED_LATE,
        /** It fails at its time limit, and is never carried out. */
        STALLED,
        /** It fails, and is carried out afterwards. */
        CARRIED_OUT_LATE
    }

    private interface Call<T> {
        T carryOut() throws ObjectStoreException;
    }

    private final SimWorld world;
    private final Consumer<String> stored;
    private final Consumer<String> deleted;
    private final MemoryStore objects;
    private Trouble trouble = Trouble.NONE;
    private double troubledShare;

    /** 0 for all. */
    private int troubledBroker;

    private int lateCalls;
    private Consumer<String> observer = call -> {};

    /** Tells the keys that it has stored, and those that it is about to delete. */
    public SimBucket(SimWorld world, MemoryStore objects, Consumer<String> stored, Consumer<String> deleted) {
        this.world = world;
        this.objects = objects;
        this.stored = stored;
        this.deleted = deleted;
    }

    /** Draws the trouble that calls have from now on. */
    public void changeTrouble(int brokerCount) {
        Trouble[] all = Trouble.values();
        trouble = world.chance(0.4) ? Trouble.NONE : all[world.between(1, all.length - 1)];
        troubledShare = world.chance(0.5) ? 1 : 0.2;
        troubledBroker = world.chance(0.7) ? 0 : world.between(1, brokerCount);
        world.trace(() -> "STORE " + trouble + " for " + troubledShare + " of the calls of broker " + troubledBroker);
    }

    void troubleAll(Trouble wanted) {
        trouble = wanted;
        troubledShare = 1;
        troubledBroker = 0;
    }

    public void heal() {
        trouble = Trouble.NONE;
    }

    /** Runs an action when the next call arrives that matches a pattern, such as "put .*". */
    void onceAt(String pattern, Runnable action) {
        observer = call -> {
            if (call.matches(pattern)) {
                observer = later -> {};
                action.run();
            }
        };
    }

    /** True while a call that has failed is still to be carried out. */
    boolean hasLateCalls() {
        return lateCalls > 0;
    }

    /** A call takes place even if its process ends. Only the answer needs the process. */
    public AsyncObjectStore callsOf(SimProcess process) {
        return new Client(process.id(), process.threads().workers("store", 2));
    }

    private final class Client implements AsyncObjectStore {
        private final int broker;
        private final Executor answers;

        Client(int broker, Executor answers) {
            this.broker = broker;
            this.answers = answers;
        }

        @Override
        public CompletableFuture<Void> put(String key, List<ByteBuffer> parts) {
            return send("put " + key, () -> {
                objects.put(key, parts);
                stored.accept(key);
                return null;
            });
        }

        @Override
        public CompletableFuture<byte[]> get(String key) {
            return send("get " + key, () -> objects.get(key));
        }

        @Override
        public CompletableFuture<byte[]> get(String key, long position, int sizeBytes) {
            return send("get " + key, () -> objects.get(key, position, sizeBytes));
        }

        @Override
        public CompletableFuture<List<ObjectStore.Listed>> list(String prefix, String afterKey) {
            return send("list " + prefix, () -> objects.list(prefix, afterKey));
        }

        @Override
        public CompletableFuture<Void> delete(List<String> keys) {
            return send("delete " + keys, () -> {
                keys.forEach(deleted);
                objects.delete(keys);
                return null;
            });
        }

        private <T> CompletableFuture<T> send(String name, Call<T> call) {
            boolean isTroubled = (troubledBroker == 0 || troubledBroker == broker) && world.chance(troubledShare);
            Trouble drawn = isTroubled ? trouble : Trouble.NONE;
            CompletableFuture<T> answer = new CompletableFuture<>();
            CompletableFuture<T> unheard = new CompletableFuture<>();
            world.after(world.between(1, 10), () -> {
                world.trace(() -> "broker " + broker + ": " + name + ", trouble: " + drawn);
                observer.accept(name);
                switch (drawn) {
                    case NONE -> carryOut(call, answer, 0);
                    case ANSWERED_LATE -> carryOut(call, answer, TIME_LIMIT_MS);
                    case REFUSED -> fail(answer, 0);
                    case STALLED -> fail(answer, TIME_LIMIT_MS);
                    case ANSWER_LOST -> {
                        carryOut(call, unheard, 0);
                        fail(answer, world.between(0, TIME_LIMIT_MS));
                    }
                    case CARRIED_OUT_LATE -> {
                        fail(answer, world.between(0, 500));
                        lateCalls++;
                        world.after(world.between(500, LATE_MS_MAX), () -> {
                            lateCalls--;
                            world.trace(() -> "the store carries out " + name);
                            carryOut(call, unheard, 0);
                        });
                    }
                }
            });
            return answer;
        }

        private <T> void carryOut(Call<T> call, CompletableFuture<T> answer, int delayMsMax) {
            long delayMs = world.between(0, 5 + delayMsMax);
            try {
                T result = call.carryOut();
                tell(delayMs, () -> answer.complete(result));
            } catch (ObjectStoreException missing) {
                tell(delayMs, () -> answer.completeExceptionally(missing));
            }
        }

        private void fail(CompletableFuture<?> answer, long delayMs) {
            tell(
                    delayMs,
                    () -> answer.completeExceptionally(new ObjectStoreException(
                            ObjectStoreException.Kind.UNAVAILABLE, "the store does not answer")));
        }

        private void tell(long delayMs, Runnable answer) {
            world.after(delayMs, () -> answers.execute(answer));
        }
    }
}
