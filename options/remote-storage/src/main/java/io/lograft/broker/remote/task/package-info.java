/**
 * Runs the tasks that one broker does for the whole cluster, such as backups: {@link
 * io.lograft.broker.remote.task.ClusterTaskRunner}. It knows nothing of what the tasks do.
 *
 * <p>Threading: a task runs on the runner's event loop.
 */
package io.lograft.broker.remote.task;
