package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.CommitReader;
import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RemovedCommitsTest {
  private static final int DOCUMENTS = 100;
  private static final String SDL = "type Event @branchable {n: Int}";

  private final StoreFixture fixture = StoreFixture.inMemory();
  private final AtomicInteger reads = new AtomicInteger();

  @AfterEach
  void close() {
    fixture.close();
  }

  /** Creates documents. The same documents in the same order have the same commits. */
  private void createAll() {
    for (int i = 0; i < DOCUMENTS; i++) {
      fixture.create("Event", Map.of("n", new Value.Int(i)));
    }
  }

  private Map<Cid, Long> chain() {
    Map<Cid, Long> chain = new LinkedHashMap<>();
    try (Transaction transaction = fixture.database().begin(true);
        LogReader.Entries entries = transaction.log().after(0)) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        if (entry.kind() == LogEntry.Kind.COLLECTION) {
          chain.put(entry.cid(), entry.seq());
        }
      }
    }
    return chain;
  }

  /** Returns whether each commit of a chain was removed. */
  private Set<Boolean> areRemoved(Map<Cid, Long> chain) {
    try (Transaction transaction = fixture.database().begin(true)) {
      CommitReader commits = transaction.commits();
      var counted =
          (CommitReader)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {CommitReader.class},
                  (proxy, method, arguments) -> {
                    reads.addAndGet(method.getName().equals("block") ? 1 : 0);
                    return method.invoke(commits, arguments);
                  });
      var removed = new RemovedCommits(transaction.catalog(), counted);
      var answers = new HashSet<Boolean>();
      chain.forEach((cid, seq) -> answers.add(removed.contains(cid, seq)));
      return answers;
    }
  }

  @Test
  void givenALongChainThatWasRemoved_whenItIsMadeAgain_thenEachCommitIsReadAFewTimes() {
    fixture.addSchema(SDL);
    createAll();
    Map<Cid, Long> chain = chain();
    assertThat(chain).hasSize(DOCUMENTS);
    try (Transaction transaction = fixture.database().begin(false)) {
      transaction.catalog().remove(Set.of(fixture.collection("Event").collectionId()));
      transaction.commit();
    }
    fixture.addSchema(SDL);
    assertThat(areRemoved(chain)).containsExactly(true);

    createAll();

    reads.set(0);
    assertThat(areRemoved(chain)).containsExactly(false);
    assertThat(reads.get()).isLessThanOrEqualTo(3 * DOCUMENTS);
  }
}
