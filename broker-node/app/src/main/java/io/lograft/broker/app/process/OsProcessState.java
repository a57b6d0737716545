package io.lograft.broker.app.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether an operating system process is running, dying or has ended, according to proc(5). After SIGKILL, the kernel
 * may need a second or more to free a large process's memory, and its ports and files stay in use until then. The
 * process may then remain a zombie, forever in a container without an init. The JVM reports both a dying process and a
 * zombie as alive.
 */
public enum OsProcessState {
    RUNNING,
    /** Killed, but its files and ports are not released yet. */
    DYING,
    /** Gone, or a zombie. */
    ENDED;

    private static final int PF_EXITING = 0x4;
    private static final int STATE = 0;
    private static final int FLAGS = 6;
    private static final int THREADS = 17;
    private static final int START_TICKS = 19;

    /** Returns a process's state. Without {@code /proc}, any existing process counts as running. */
    public static OsProcessState of(ProcessHandle process) {
        if (!process.isAlive()) {
            return ENDED;
        }
        try {
            return parse(Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1));
        } catch (IOException unknown) {
            return process.isAlive() ? RUNNING : ENDED;
        }
    }

    /** When the process started, in clock ticks since the boot; -1 for a line that does not say it. */
    static long startTicks(String line) {
        String[] fields = fields(line);
        return fields.length <= START_TICKS ? -1 : Long.parseLong(fields[START_TICKS]);
    }

    /** Returns the state in the line of a process or thread, such as R for runnable. */
    static String stateLetter(String line) {
        return fields(line)[STATE];
    }

    /** The fields after the process name. */
    private static String[] fields(String line) {
        return line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
    }

    /** Reads the line that Linux has for a process; the name, in parentheses, may contain anything. */
    public static OsProcessState parse(String line) {
        String[] fields = fields(line);
        if (fields.length <= THREADS) {
            return RUNNING;
        }
        boolean isDead = fields[STATE].equals("Z") || fields[STATE].equals("X");
        if (isDead && Long.parseLong(fields[THREADS]) <= 1) {
            return ENDED;
        }
        return isDead || (Long.parseLong(fields[FLAGS]) & PF_EXITING) != 0 ? DYING : RUNNING;
    }
}
