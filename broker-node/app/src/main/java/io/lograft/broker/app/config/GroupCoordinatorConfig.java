package io.lograft.broker.app.config;

import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.group.GroupCoordinatorSettings;

/**
 * The broker's configuration of the group coordinator.
 *
 * @param settings limits and timeouts, which have been checked against each other
 */
public record GroupCoordinatorConfig(GroupCoordinatorSettings settings, GroupCoordinatorMemoryBudget budget) {}
