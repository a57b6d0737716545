package io.lograft.broker.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingValueChecksTest {
    @ParameterizedTest
    @ValueSource(strings = {"/a, /b ", "./data", "/Ann's clone/data", "/a~b/c#1"})
    void aPathThatMeansWhatItSaysHasNoFault(String paths) {
        assertThat(SettingValueChecks.faultOfPaths(paths, path -> false)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "/a"          | in quotes
            “/a”          | in quotes
            /a,'/b'       | quotation mark
            /a"           | quotation mark
            /a # the disk | comment
            /a, ~/b       | write the whole path
            $HOME/a       | write the whole path
            /a/${DISK}    | write the whole path
            C:/kafka      | Windows
            /a:/b         | commas
            """)
    void theSyntaxOfAShellIsAFault(String paths, String fault) {
        assertThat(SettingValueChecks.faultOfPaths(paths, path -> false))
                .get()
                .asString()
                .contains(fault);
    }
}
