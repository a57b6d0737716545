package io.lograft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Holds the enum of the model, the one of the .proto file and the table in {@code docs/reference/errors.md} against
 * each other. Rewrite the table with {@code -Dlograft.rewrite=true}.
 */
final class ErrorCodesTest {
    private static final Path PROTO = Path.of("src/main/proto/lograft/v1/common.proto");
    private static final Path TABLE = Path.of("../docs/reference/errors.md");
    private static final Pattern VALUE = Pattern.compile("  ERROR_CODE_([A-Z_]+) = (\\d+);");
    private static final Pattern COMMENT = Pattern.compile("  // ?(.*)");
    private static final Pattern TAGGED = Pattern.compile("\\[(retry|refresh|give up)\\] (.*)");

    private record Documented(String name, int number, String action, String meaning) {}

    @Test
    void theModelHasTheValuesOfTheProtoFile() throws IOException {
        List<Documented> documented = documented();
        assertThat(documented).hasSize(ErrorCode.values().length - 1);
        for (Documented value : documented) {
            ErrorCode code = ErrorCode.valueOf(value.name());
            assertThat(code.number()).as(value.name()).isEqualTo(value.number());
            assertThat(code.action().name().toLowerCase(Locale.ROOT).replace('_', ' '))
                    .as(value.name())
                    .isEqualTo(value.action());
        }
    }

    @Test
    void everyCodeGoesToTheWireAndBack() {
        for (ErrorCode code : ErrorCode.values()) {
            assertThat(ErrorCodes.fromProto(ErrorCodes.toProto(code))).isEqualTo(code);
            String name = code == ErrorCode.NONE ? "UNSPECIFIED" : code.name();
            assertThat(ErrorCodes.reason(code)).isEqualTo("ERROR_CODE_" + name);
        }
        assertThat(ErrorCodes.fromProto(io.lograft.proto.v1.ErrorCode.UNRECOGNIZED))
                .isEqualTo(ErrorCode.INTERNAL);
    }

    @Test
    void theTableInTheDocumentsIsTheProtoFile() throws IOException {
        String table = table(documented());
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.writeString(TABLE, table);
        }
        assertThat(TABLE).as("rewrite it with -Dlograft.rewrite=true").hasContent(table);
    }

    private static String table(List<Documented> codes) {
        StringBuilder text = new StringBuilder("""
                # Errors

                <!-- ErrorCodesTest writes this page from common.proto. Do not edit it. -->

                This page lists the error codes that commands print, that the SDK throws, and that the gRPC API returns.

                The column "do" tells a client how to react:

                - **retry**: send the same request again after a pause.
                - **refresh**: get the current leader, coordinator or epoch, and then send the request again.
                - **give up**: sending the request again cannot help.

                A gRPC call that fails as a whole ends with the status in the table, and carries a `google.rpc.ErrorInfo`. Its domain is
                `lograft.io`, its reason is the code's name with the prefix `ERROR_CODE_`, and its metadata have the details. A reply
                about several partitions or topics has a code for each of them instead. A stream of the simple API has the status
                `UNAVAILABLE` for all passing failures.

                ## Fields

                The message is for people, and its wording can change. Let your program decide by the code and by these fields, which may be empty.
                They are in the `Failure` of a reply, or in the metadata of the `ErrorInfo`, where each detail has its own key.

                | field | content |
                |---|---|
                | `reason` | The message without its advice. Append your own advice to it. On the wire it is empty if it equals the message. |
                | `remedy` | What fixes the failure. If you do not know the remedy, show the message. |
                | `limit` | The name of the [limit](limits.md) that was reached, such as `max.producer.states`. |
                | `details` | Further values by name. |

                | remedy | do |
                |---|---|
                | `PROVIDE_CREDENTIALS` | Connect with TLS and a certificate, password or token. |
                | `RESEND_RECORDS` | Open a new stream or named producer, and send the failed records again. |
                | `START_BROKER` | Start a broker, or correct its address. The Java SDK sets this if a connection is refused. |

                | detail | comes with | content |
                |---|---|---|
                | `scope`, `sequence` | `RESEND_RECORDS` | the topic or partition that stopped, and its first failed sequence |
                | `may_be_written` | the limit `publish-streams` | present if the stream had begun to write |
                | `diverging_offset` | `LOG_TRUNCATED` | The first offset that differs from what you read. The Java SDK adds `partition`. |
                | `mirror` | `POLICY_VIOLATION` for a new schema | The mirror that copies the registry. The same request succeeds once it has copied that schema. |
                | `topic`, `partition`, `damaged_offset`, `damaged_end_offset` | `RECORDS_DAMAGED`, and `STORAGE_ERROR` at a [damaged range](../repair/damage.md) | the first offset of the range, and the first offset after it |
                | `log_start_offset`, `end_offset` | `OFFSET_OUT_OF_RANGE` of `FetchOne` | the first offset of the partition, and the one after its last readable record |
                | `expired_ago_ms` | `UNKNOWN_GROUP` | the time since the group's offsets expired |
                | `topic_id`, `denial` | a denial that hides the topic's name | the topic's id, and who may not do what |
                | `address` | the Java SDK, if no broker could answer | the address that it tried last |

                ## Codes

                | code | number | do | gRPC status | meaning |
                |---|---|---|---|---|
                """);
        for (Documented code : codes) {
            text.append("| `%s` | %d | %s | %s | %s |%n"
                    .formatted(
                            code.name(),
                            code.number(),
                            code.action(),
                            GrpcErrors.statusCode(ErrorCode.valueOf(code.name())),
                            code.meaning()));
        }
        return text.toString();
    }

    /** All values but "no error", in the order of the file. */
    private static List<Documented> documented() throws IOException {
        List<Documented> values = new ArrayList<>();
        StringBuilder comment = new StringBuilder();
        for (String line : Files.readAllLines(PROTO)) {
            Matcher value = VALUE.matcher(line);
            Matcher commentLine = COMMENT.matcher(line);
            if (value.matches()) {
                if (!value.group(2).equals("0")) {
                    values.add(documented(value, comment.toString()));
                }
                comment.setLength(0);
            } else if (commentLine.matches()) {
                comment.append(comment.length() == 0 ? "" : " ").append(commentLine.group(1));
            } else {
                comment.setLength(0);
            }
        }
        return values;
    }

    private static Documented documented(Matcher value, String comment) {
        Matcher tagged = TAGGED.matcher(comment);
        assertThat(tagged.matches())
                .as("%s needs a comment that begins with its action, not '%s'", value.group(1), comment)
                .isTrue();
        return new Documented(value.group(1), Integer.parseInt(value.group(2)), tagged.group(1), tagged.group(2));
    }
}
