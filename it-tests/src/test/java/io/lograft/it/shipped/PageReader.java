package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.PrintedBlock;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/** Types the commands of one page from top to bottom, exactly as they are printed, and compares their output with the page's. */
final class PageReader {
    private final IsolatedHost host;
    private final Deque<PrintedBlock> unread;

    PageReader(IsolatedHost host, String page) throws IOException {
        this.host = host;
        this.unread = new ArrayDeque<>(PrintedBlock.allOf(page));
    }

    /** Types all commands before the block that contains this text. It returns that block, which is left to the caller. */
    PrintedBlock typeUpTo(String text) throws IOException, InterruptedException {
        assertThat(unread)
                .as("the rest of the page has " + text)
                .anyMatch(block -> block.code().contains(text));
        while (!unread.getFirst().code().contains(text)) {
            typeNext();
        }
        return unread.removeFirst();
    }

    void typeTheRest() throws IOException, InterruptedException {
        while (!unread.isEmpty()) {
            typeNext();
        }
    }

    private void typeNext() throws IOException, InterruptedException {
        PrintedBlock block = unread.removeFirst();
        if (block.isForAShell()) {
            type(block);
        }
    }

    void type(PrintedBlock block) throws IOException, InterruptedException {
        runAndCompare(block.code(), block);
    }

    /** Saves the next program that contains the text. */
    PrintedBlock save(String text, String file) throws IOException, InterruptedException {
        PrintedBlock program = typeUpTo(text);
        Files.writeString(host.directory().resolve(file), program.code());
        return program;
    }

    void runJavaClass(String name) throws IOException, InterruptedException {
        runAndCompare(IsolatedHost.java() + name + ".java", save("public class " + name, name + ".java"));
    }

    private void runAndCompare(String script, PrintedBlock block) throws IOException, InterruptedException {
        Shell.Result result = host.attempt(script);
        String output = result.out() + "\n" + result.err();
        String transcript = block.page() + ":\n" + block.code() + output;
        System.out.println(transcript);
        assertThat(result.status()).as(transcript).isZero();
        // curl succeeds whatever the status is.
        assertThat(output).as(transcript).doesNotContain("\"error_code\"");
        assertThat(block.missingFrom(output)).as(transcript).isEmpty();
    }

    /** Starts a command that keeps running, and waits until it has printed what the page shows. */
    Process startInAnotherTerminal(PrintedBlock block) throws IOException {
        Path output = Files.createTempFile(host.directory(), "terminal", null);
        Process process = host.start(block.code(), output);
        Eventually.holds(
                IsolatedHost.COMMAND_MAX, () -> block + " has printed only " + contentOf(output.toFile()), () -> {
                    assertThat(process.isAlive()).as(Files.readString(output)).isTrue();
                    return block.missingFrom(Files.readString(output)).isEmpty();
                });
        return process;
    }

    void pressControlC(Process process) throws IOException, InterruptedException {
        host.run("kill -INT " + process.pid());
        assertThat(process.waitFor(IsolatedHost.COMMAND_MAX))
                .as("Ctrl-C ends it")
                .isTrue();
    }
}
