package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures everyday queries among the keyed readings of 50 meters, as the collection grows. Each
 * query has random operands, and its time is the median over HTTP.
 */
@Command(
    name = "query-benchmark",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures queries by keys and links, aggregates and scans.")
public final class QueryBenchmark implements Callable<Integer> {
  private static final String SDL =
      """
      type Lot { no: Int @key readings: [Reading] }
      type Reading @key(fields: ["meter", "at"]) { meter: String at: DateTime value: Float lot: Lot }
      """;
  private static final String QUERIES =
      """
      latest of a meter|Reading(filter:{meter:{_eq:METER}},order:{at:DESC},limit:1){at value}
      an hour of a meter|Reading(filter:{meter:{_eq:METER},at:{_ge:FROM,_lt:UNTIL}}){at value}
      two keys|Reading(filter:{meter:{_eq:METER},at:{_in:[FROM,UNTIL]}}){at value}
      children of a parent|Lot(filter:{no:{_eq:NUMBER}}){readings{at value}}
      by the parent's key|Reading(filter:{lot:{no:{_eq:NUMBER}}}){at value}
      latest of each meter|Reading(groupBy:[meter]){meter _group(order:{at:DESC},limit:1){at value}}
      sum of all|_sum(Reading:{field:value})
      average of each meter|Reading(groupBy:[meter]){meter _avg(_group:{field:value})}
      """;
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final int METERS = 50;
  private static final int LOT_SIZE = 100;
  private static final long QUERY_NANOS = TimeUnit.SECONDS.toNanos(2);

  @Option(names = "--node", description = "The command that starts the node.")
  String command = CommandOptions.BUILT_NODE;

  @Option(names = "--sizes", split = ",", description = "The numbers of readings to measure at.")
  List<Integer> sizes = List.of(100_000, 1_000_000);

  @Option(names = "--no-queries", description = "Only ingest, so that no index is derived.")
  boolean isIngestOnly;

  @Option(names = "--port", description = "The first of two ports.")
  int port = 19_600;

  @Option(
      names = "--dir",
      description = "The node's folder. A later run continues with its readings.")
  Path folder = Path.of("target", "queries");

  private final Random random = new Random(1);
  private final AtomicInteger readings = new AtomicInteger();

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new QueryBenchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    boolean isNew = !Files.exists(folder);
    NodeProcess node = NodeProcess.start(command, folder, port);
    try (HttpConnection connection = node.connect()) {
      if (isNew) {
        connection.request("POST", "/schema", SDL);
      }
      readings.set(
          Integer.parseInt(connection.graphql("{_count(Reading:{})}").replaceAll("\\D", "")));
      for (int size : sizes) {
        fill(node, connection, size);
        if (!isIngestOnly) {
          measure(connection, "");
          measureUnderWrites(node, connection);
        }
      }
    } finally {
      node.stop();
    }
    return 0;
  }

  private void fill(NodeProcess node, HttpConnection connection, int size) throws IOException {
    long micros = node.workMicros();
    int before = readings.get();
    while (readings.get() < size) {
      ingest(connection, 5);
    }
    if (readings.get() > before) {
      print(
          "ingest, CPU time in µs",
          (double) (node.workMicros() - micros) / (readings.get() - before));
    }
  }

  /** Adds some lots with their readings. */
  private void ingest(HttpConnection connection, int lots) throws IOException {
    int first = readings.get();
    List<String> operations = new ArrayList<>();
    String lot = "";
    for (int n = first; n < first + lots * LOT_SIZE; n++) {
      if (n % LOT_SIZE == 0) {
        lot =
            GraphqlText.member(
                connection.graphql("mutation{create_Lot(input:{no:" + n / LOT_SIZE + "}){_docID}}"),
                "_docID");
      }
      operations.add(
          "{\"op\":\"upsert\",\"collection\":\"Reading\",\"offset\":"
              + n
              + ",\"key\":{\"meter\":\"m"
              + n % METERS
              + "\",\"at\":"
              + time(n / METERS)
              + "},\"document\":{\"value\":"
              + (n % 997 + 0.25)
              + ",\"lot_id\":\""
              + lot
              + "\"}}");
    }
    IngestedPeople.create(connection, operations);
    readings.addAndGet(operations.size());
  }

  private static String time(int minute) {
    return "\"" + START.plusSeconds(60L * minute) + "\"";
  }

  /** Repeats the measurement while about 1,000 readings per second arrive. */
  private void measureUnderWrites(NodeProcess node, HttpConnection connection)
      throws IOException, InterruptedException, ExecutionException {
    var end = new CountDownLatch(1);
    var writing =
        new FutureTask<>(() -> {
          try (HttpConnection writer = node.connect()) {
            while (!end.await(90, TimeUnit.MILLISECONDS)) {
              ingest(writer, 1);
            }
          }
          return true;
        });
    new Thread(writing).start();
    try {
      measure(connection, " under writes");
    } finally {
      end.countDown();
    }
    writing.get();
  }

  private void measure(HttpConnection connection, String condition) {
    for (String line : QUERIES.lines().toList()) {
      String[] parts = line.split("\\|", -1);
      List<Double> millis = new ArrayList<>();
      try {
        run(connection, parts[1]);
        long end = System.nanoTime() + QUERY_NANOS;
        while (millis.size() < 3 || System.nanoTime() - end < 0) {
          millis.add(run(connection, parts[1]));
        }
        Collections.sort(millis);
        print(parts[0] + condition + ", ms", millis.get(millis.size() / 2));
      } catch (IOException failure) {
        System.out.println(parts[0] + condition + " fails: " + failure.getMessage());
      }
    }
  }

  private double run(HttpConnection connection, String template) throws IOException {
    int minute = random.nextInt(readings.get() / METERS - 60);
    String query =
        template
            .replace("METER", "\"m" + random.nextInt(METERS) + "\"")
            .replace("FROM", time(minute))
            .replace("UNTIL", time(minute + 60))
            .replace("NUMBER", "" + random.nextInt(readings.get() / LOT_SIZE));
    long begin = System.nanoTime();
    if (connection.graphql("{" + query + "}").contains("[]")) {
      throw new IOException("nothing was found by " + query);
    }
    return (double) (System.nanoTime() - begin) / 1e6;
  }

  private void print(String name, double figure) {
    System.out.printf(Locale.ROOT, "%,10d  %-42s %9.2f%n", readings.get(), name, figure);
  }
}
