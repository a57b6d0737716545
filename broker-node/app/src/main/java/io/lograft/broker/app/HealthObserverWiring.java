package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.monitoring.BlockedLoopObserver;
import io.lograft.broker.monitoring.BrokerHealthObserver;
import io.lograft.broker.monitoring.HealthObservations;
import io.lograft.broker.monitoring.LimitRefusalObserver;
import io.lograft.broker.monitoring.OperatorWaitObserver;
import io.lograft.broker.replica.compaction.Compactor;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.Amount;
import io.lograft.model.Problem;
import java.util.List;
import java.util.Optional;

/** Creates this broker's {@link BrokerHealthObserver}, and connects the fronts, limits and background tasks to it. */
record HealthObserverWiring(
        BrokerConfig config, BrokerReplicationStack member, SecurityWiring security, Compactor.Stats compactions) {
    BrokerHealthObserver observer(GrpcServiceFactory.Threads threads, List<BrokerHealthObserver.Source> ofOptions) {
        BrokerHealthObserver observer = new BrokerHealthObserver(
                config.brokerId(), member.session()::image, member.registry(), member.repairs()::damaged, Clock.SYSTEM);
        observer.add(this::observeFronts);
        observer.add(new BlockedLoopObserver("fetches", threads.fetch().all()));
        observer.add(this::observeProducers);
        observer.add(new LimitRefusalObserver(
                List.of(
                        security.transport().admission().budgets().refusals(),
                        config.groups().budget().refusals(),
                        config.transactionalIds().refusals()),
                Clock.SYSTEM::nowMs));
        observer.add(this::observeLogTasks);
        ofOptions.forEach(observer::add);
        observer.add(new OperatorWaitObserver(member.session()::image));
        observer.add(this::observeSecurity);
        observer.add(this::observeFile);
        return observer;
    }

    /** A broker that is starting, stopping or cut off refuses requests for that reason, which must not outlast it. */
    private void observeFronts(HealthObservations observations) {
        UnservedRequestTracker fronts = security.authorizer().requests().unserved();
        boolean takesPart = member.session().controller().isPresent()
                && member.session()
                        .image()
                        .broker(config.brokerId())
                        .filter(BrokerImage::isLive)
                        .isPresent();
        if (!takesPart) {
            fronts.forgetFailures();
        }
        fronts.unserved().forEach(requests -> observations.addRequests(Optional.empty(), requests));
    }

    private void observeProducers(HealthObservations observations) {
        ProducerStateBudget producers = config.storage().log().producerBudget();
        if (producers.isRefusing(Clock.SYSTEM.nowMs())) {
            observations.addCondition(Problem.PRODUCERS_REFUSED, Optional.empty(), "new producers", "");
        }
    }

    private void observeLogTasks(HealthObservations observations) {
        int failedCount = compactions.setAsideCount();
        observations.addDelay(
                Problem.COMPACTION_BEHIND,
                Optional.empty(),
                "compaction",
                compactions.backlogMs(),
                failedCount == 0 ? "" : "it has failed in " + Amount.of(failedCount, "partition"));
        member.repairs()
                .scrubs()
                .forEach(scrub -> observations.addDelay(
                        Problem.SCRUB_BEHIND, Optional.empty(), "the scrub of " + scrub, scrub.overdueMs(), ""));
    }

    private void observeFile(HealthObservations observations) {
        List<String> ignored =
                DurabilityDefaults.ignoredFileValues(member.session().image(), config.brokerId());
        if (!ignored.isEmpty()) {
            observations.addCondition(Problem.FILES_DIFFER, Optional.empty(), "settings", String.join("; ", ignored));
        }
    }

    private void observeSecurity(HealthObservations observations) {
        String note = security.protection().getNote();
        if (!note.isEmpty()) {
            observations.addCondition(Problem.SECURITY, Optional.empty(), "security", note);
        }
    }
}
