package io.defradb.benchmarks;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.ingest.Ingest;
import io.defradb.db.ingest.IngestBatch;
import io.defradb.db.ingest.IngestOperation;
import io.defradb.db.ingest.IngestResult;
import io.defradb.db.ingest.SourcePartition;
import io.defradb.ddl.CollectionEditor;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * A JMH benchmark of how fast the database upserts batches of records as the Kafka sink connector
 * sends them, without HTTP. Each record is a new document with a key and four values; a batch has
 * 500.
 *
 * <p>Unit: microseconds per record, one thread. Command: {@code java -cp
 * 'testing/benchmarks/target/benchmarks.jar:testing/benchmarks/target/lib/*' org.openjdk.jmh.Main
 * IngestBenchmark}.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 4, time = 5)
@Measurement(iterations = 5, time = 5)
@Fork(1)
public class IngestBenchmark {
  private static final int RECORDS = 500;
  private static final SourcePartition PARTITION =
      new SourcePartition("benchmark", "", "people", "", 0);

  /** True if commits are signed, as a node does by default. */
  @Param({"false", "true"})
  public boolean isSigned;

  private OpenDatabase opened;
  private Ingest ingest;
  private long next;

  @Setup(Level.Trial)
  public void open() throws IOException {
    opened = new OpenDatabase(isSigned);
    try (Transaction transaction = opened.database().begin(false)) {
      new CollectionEditor()
          .add(
              transaction,
              "type Person { id: String name: String age: Int score: Float sent: Int }");
      transaction.commit();
    }
    ingest = new Ingest(opened.database(), () -> "benchmark", InstantSource.system());
  }

  @Benchmark
  @OperationsPerInvocation(RECORDS)
  public IngestResult upsert() {
    List<IngestOperation> operations = new ArrayList<>(RECORDS);
    for (int i = 0; i < RECORDS; i++) {
      operations.add(operation(next++));
    }
    return ingest.apply(
        new IngestBatch(PARTITION, false, operations, OptionalLong.empty()), Principal.ANONYMOUS);
  }

  private static IngestOperation operation(long n) {
    String key = String.format(Locale.ROOT, "{\"id\":\"person-%08d\"}", n);
    String document =
        "{\"name\":\"Name of "
            + Long.toString(n * 31, 36)
            + "\",\"age\":"
            + n % 100
            + ",\"score\":"
            + (n % 1000 + 0.25)
            + ",\"sent\":0}";
    return new IngestOperation(
        IngestOperation.Kind.UPSERT,
        "Person",
        n,
        new IngestOperation.ByKey(Bytes.utf8(key), false),
        Bytes.utf8(document),
        null);
  }

  @TearDown(Level.Trial)
  public void close() throws IOException {
    opened.close();
  }
}
