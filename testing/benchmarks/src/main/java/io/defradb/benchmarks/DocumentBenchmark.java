package io.defradb.benchmarks;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * A JMH benchmark of creating, updating, reading and scanning documents in an in-process database,
 * on RocksDB with encryption at rest. Each document is created in its own transaction and read by
 * its DocID.
 *
 * <p>Unit: microseconds per document, one thread. Documents have five fields (text, integer, float,
 * boolean, text) with increasing values. Command: {@code java -cp
 * 'testing/benchmarks/target/benchmarks.jar:testing/benchmarks/target/lib/*' org.openjdk.jmh.Main
 * DocumentBenchmark}.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 3, time = 3)
@Fork(1)
public class DocumentBenchmark {
  private static final int SCANNED = 20_000;
  private static final String SDL =
      "type User { name: String age: Int points: Float verified: Boolean city: String }";

  /** True if commits are signed, as a node does by default. */
  @Param({"true", "false"})
  public boolean isSigned;

  private OpenDatabase opened;
  private Database database;
  private CollectionVersion users;
  private CollectionVersion scanned;
  private final List<DocId> docIds = new ArrayList<>();
  private final JsonWriter json = new JsonWriter();
  private long next;

  @Setup(Level.Trial)
  public void open() throws IOException {
    opened = new OpenDatabase(isSigned);
    database = opened.database();
    var editor = new CollectionEditor();
    try (Transaction transaction = database.begin(false)) {
      users = editor.add(transaction, SDL).getFirst();
      scanned = editor.add(transaction, SDL.replace("User", "Scanned")).getFirst();
      transaction.commit();
    }
    for (int i = 0; i < SCANNED; i += 500) {
      try (Transaction transaction = database.begin(false)) {
        for (int j = 0; j < 500; j++) {
          docIds.add(
              transaction
                  .writer(Principal.ANONYMOUS)
                  .create(scanned, values(next++), EncryptionChoice.NONE));
        }
        transaction.commit();
      }
    }
  }

  private static Map<String, Value> values(long n) {
    Map<String, Value> values = new LinkedHashMap<>();
    values.put("name", new Value.Text("name " + n));
    values.put("age", new Value.Int(n));
    values.put("points", new Value.Float64(n / 4.0));
    values.put("verified", Value.Bool.of(n % 2 == 0));
    values.put("city", new Value.Text("city " + n % 100));
    return values;
  }

  @Benchmark
  public DocId create() {
    try (Transaction transaction = database.begin(false)) {
      DocId docId =
          transaction
              .writer(Principal.ANONYMOUS)
              .create(users, values(next++), EncryptionChoice.NONE);
      transaction.commit();
      return docId;
    }
  }

  @Benchmark
  public void update() {
    try (Transaction transaction = database.begin(false)) {
      DocId docId = docIds.get((int) (next % SCANNED));
      transaction
          .writer(Principal.ANONYMOUS)
          .update(scanned, docId, Map.of("age", new Value.Int(next++)));
      transaction.commit();
    }
  }

  @Benchmark
  public boolean get() {
    try (Transaction transaction = database.begin(true)) {
      return transaction
          .documents(Principal.ANONYMOUS)
          .get(scanned, docIds.get((int) (next++ % SCANNED)), false)
          .isPresent();
    }
  }

  @Benchmark
  @OperationsPerInvocation(SCANNED)
  public int scan() {
    json.reset();
    json.beginArray();
    try (Transaction transaction = database.begin(true);
        DocumentCursor documents =
            transaction.documents(Principal.ANONYMOUS).scan(scanned, null, false)) {
      for (StoredDocument document = documents.next();
          document != null;
          document = documents.next()) {
        document.writeJson(1, FieldKind.INT, json);
        document.writeJson(2, FieldKind.STRING, json);
        document.writeJson(3, FieldKind.STRING, json);
      }
    }
    return json.length();
  }

  @TearDown(Level.Trial)
  public void close() throws IOException {
    opened.close();
  }
}
