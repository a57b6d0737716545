package io.lograft.cli.kubernetes;

import io.lograft.cli.ParentOnlyCommand;
import picocli.CommandLine.Command;

/** {@code kubernetes …}: the CLI commands that the Helm chart runs in its init containers and jobs. */
@Command(
        name = "kubernetes",
        hidden = true,
        description = "Steps that the Helm chart runs in its pods.",
        subcommands = {
            IssueKubernetesSecretsCommand.class,
            PreparePodCommand.class,
            CheckHelmUpgradeCommand.class,
            AddVotersCommand.class
        })
public final class KubernetesCommand extends ParentOnlyCommand {}
