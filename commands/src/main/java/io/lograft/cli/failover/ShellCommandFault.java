package io.lograft.cli.failover;

import io.lograft.cli.CliFailure;
import io.lograft.cli.ProcessLocale;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A fault for {@code perf failover} that the user supplies as shell commands.
 *
 * @param injectCommand injects the fault
 * @param healCommand undoes it; null if there is nothing to undo
 */
record ShellCommandFault(String injectCommand, String healCommand) implements InjectedFault {

    @Override
    public String victim() {
        return "command";
    }

    @Override
    public void inject() throws IOException, InterruptedException {
        run(injectCommand);
    }

    @Override
    public boolean needsHealing() {
        return healCommand != null;
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        run(healCommand);
    }

    /** Runs a command; its output becomes the message if it fails. */
    static void run(String command) throws IOException, InterruptedException {
        Process process = ProcessLocale.usersProgram(List.of("/bin/sh", "-c", command))
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.waitFor();
        if (status != 0) {
            throw new CliFailure("INVALID_REQUEST", command + " ended with status " + status + ": " + printed);
        }
    }
}
