package io.lograft.it.applications;

import io.lograft.it.fixtures.PageProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The programs of "Write a safe application", with what the page leaves out around them. Those with a database take the
 * port of PostgreSQL as their argument.
 */
final class GuidePrograms {
    static final String PAGE = "docs/book/applications.md";

    /** {@code book} stops its own process at the record "freeze", if that process is the first to see it. */
    private static final String JAVA = """
            import io.lograft.client.*;
            import io.lograft.model.*;
            import java.sql.*;
            import java.util.*;
            import java.util.concurrent.*;

            public class Program {
                static volatile boolean isRunning = true;

                static void bill(String order) { System.out.println(order); }
                static void mail(String order) { System.out.println(order); }
                static void saveAll(List<ConsumerRecord> orders) { orders.forEach(order -> bill(order.valueText())); }

                static void book(Connection db, String order) throws Exception {
                    db.createStatement().execute("INSERT INTO ledger VALUES ('" + order + "', 'java')");
                    if (order.equals("freeze") && new java.io.File("../frozen").mkdir()) {
                        new ProcessBuilder("bash", "-c", "kill -STOP " + ProcessHandle.current().pid()).start().waitFor();
                    }
                }

                public static void main(String[] arguments) throws Exception {
                    BODY
                }
            }
            """;

    private static final String JAVA_WITH_DATABASE = """
            try (Lograft cluster = Lograft.connect("localhost:7400");
                    Connection db = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + arguments[0] + "/postgres?user=postgres")) {
                BODY
            }
            """;

    private static final String PYTHON = """
            import os, signal, sys, time
            import lograft

            bill = mail = lambda order: print(order, flush=True)
            save_all = lambda orders: [bill(order.text) for order in orders]
            is_running = lambda: True

            def book(db, order):
                db.execute("INSERT INTO ledger VALUES (%s, 'python')", [order])
                if order == "freeze" and not os.path.exists("../frozen"):
                    os.mkdir("../frozen")
                    os.kill(os.getpid(), signal.SIGSTOP)

            BODY
            """;

    private static final String PYTHON_WITH_DATABASE = """
            import psycopg
            cluster = lograft.connect("localhost:7400")
            db = psycopg.connect(host="127.0.0.1", port=sys.argv[1], user="postgres")
            BODY
            """;

    private GuidePrograms() {}

    /** Returns the whole program around the first block in this language below the heading. */
    static String source(String language, String heading) throws IOException {
        String body = PageProgram.after(heading, PAGE, language).source();
        boolean isJava = language.equals("java");
        if (body.contains("db.")) {
            body = (isJava ? JAVA_WITH_DATABASE : PYTHON_WITH_DATABASE).replace("BODY", body);
        }
        return (isJava ? JAVA : PYTHON).replace("BODY", body);
    }

    /** Saves or compiles a program in this folder, and returns the command that runs it. */
    static String[] command(String source, Path folder, String python, String bootstrap) throws IOException {
        Files.createDirectories(folder);
        PageProgram program = new PageProgram(source, "");
        return source.contains("public class")
                ? program.compile(folder, bootstrap)
                : new String[] {
                    python,
                    program.save(folder.resolve("program.py"), bootstrap).toString()
                };
    }
}
