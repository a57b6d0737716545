import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Scanner;
import java.util.stream.Collectors;
import org.apache.spark.sql.SparkSession;

/**
 * Runs each line of standard input as a statement of Spark SQL, and answers with one line: "rows" and a word for each
 * row, or "failed" and the failure. Statements, rows and failures are in Base64. The tests' class SparkSql starts it.
 */
public final class SparkSqlLines {
    public static void main(String[] args) {
        SparkSession spark = SparkSession.builder().getOrCreate();
        spark.sparkContext().setLogLevel("WARN");
        for (Scanner in = new Scanner(System.in); in.hasNextLine(); ) {
            String statement = new String(Base64.getDecoder().decode(in.nextLine()), StandardCharsets.UTF_8);
            try {
                System.out.println(spark.sql(statement).collectAsList().stream()
                        .map(row -> " " + encoded(row.mkString("|")))
                        .collect(Collectors.joining("", "rows", "")));
            } catch (Exception failure) {
                System.out.println("failed " + encoded(failure.toString()));
            }
        }
        System.exit(0);
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
