package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.Declarations;
import java.util.Map;

/** Compares the files with a cluster, and returns the steps that make the cluster match. */
public final class ApplyPlanner {
    private ApplyPlanner() {}

    /** Returns the plan. Throws CliFailure, with the file and line, if the cluster cannot be made to match. */
    public static ApplyPlan plan(Declarations files, ClusterSnapshot cluster, PruneMode mode) {
        return plan(files, cluster, mode, AccessChangePlanner.STEP_BYTES_MAX);
    }

    static ApplyPlan plan(Declarations files, ClusterSnapshot cluster, PruneMode mode, int accessStepBytesMax) {
        ApplyPlanBuilder plan = new ApplyPlanBuilder(mode);
        ClusterSettingsPlanner.Change defaults = new ClusterSettingsPlanner(files, cluster, plan).addSteps();
        TopicChangePlanner topics = new TopicChangePlanner(files, cluster, defaults, plan);
        topics.addSteps();
        new SubjectChangePlanner(files, cluster.registry(), plan).addSteps();
        Map<String, String> queuesByTopic = new QueueChangePlanner(files, cluster, topics, plan).addSteps();
        topics.prune(queuesByTopic);
        new AccessChangePlanner(files, cluster, plan, accessStepBytesMax).addSteps();
        if (mode != PruneMode.NOTHING && files.owned().patterns().isEmpty()) {
            plan.note("the files have no 'owns', so --prune removes only settings of what they list");
        }
        return plan.build();
    }
}
