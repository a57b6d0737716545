package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Scripts in which each line that begins with {@code >} is a command, and the lines below it are what follows from it.
 * {@code -Dlograft.rewrite=true} rewrites the files; read the difference.
 */
public final class GoldenScripts {
    private GoldenScripts() {}

    /** Carries out the commands of one script. */
    public interface Player {
        void play(String[] words);
    }

    /** The scripts in a folder of {@code golden}. */
    public static List<Path> in(String folder) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/golden", folder))) {
            return files.sorted().toList();
        }
    }

    /** Plays a script with a new player, which is given the place for its lines, and compares them with the file. */
    public static void check(Path file, Function<Consumer<String>, Player> players) throws IOException {
        List<String> script = Files.readAllLines(file);
        List<String> played = new ArrayList<>();
        Player player = players.apply(played::add);
        for (String line : script) {
            if (line.startsWith("> ")) {
                played.add(line);
                player.play(line.substring(2).split(" ", -1));
            } else if (line.isEmpty() || line.startsWith("#")) {
                played.add(line);
            }
        }
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.write(file, played);
        }
        assertThat(played).isEqualTo(script);
    }
}
