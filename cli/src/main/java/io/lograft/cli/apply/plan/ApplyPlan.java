package io.lograft.cli.apply.plan;

import java.util.List;

/**
 * The steps that make a cluster match the files, in the order in which they must run.
 *
 * @param notes what differs from the files, and stays as it is
 */
public record ApplyPlan(List<ApplyStep> steps, List<String> notes) {}
