package io.defradb.replication.gate.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HeadSetsTest {
  private static final int CHAINS_PER_TURN = 100;
  private static final int STORED_FROM = 500;

  private final Replica replica =
      new Replica(
          "type Small { n: Int } type Large { n: Int }", WriteRandom.of(new Random(1)), null);
  private final List<DocId> large = new ArrayList<>();
  private int created;
  private int documentsRead;

  private void create(int documents) {
    for (int i = 0; i < documents; i++) {
      large.add(replica.create("Large", "{\"n\":" + created++ + "}", EncryptionChoice.NONE));
    }
  }

  /** Returns sets as of a node that has just started. */
  private HeadSets started() {
    return new HeadSets(
        counted(Database.class, replica.database()), Runnable::run, CHAINS_PER_TURN, STORED_FROM);
  }

  /** Returns the same object, which also counts the documents that are read. */
  private <T> T counted(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> call(real, method, arguments)));
  }

  private Object call(Object real, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("scanHeads")) {
      var visitor = (CommitReader.HeadVisitor) arguments[3];
      arguments[3] =
          (CommitReader.HeadVisitor)
              (docId, heads) -> {
                documentsRead++;
                return visitor.visit(docId, heads);
              };
    }
    try {
      Object result = method.invoke(real, arguments);
      return result instanceof Transaction transaction
          ? counted(Transaction.class, transaction)
          : result instanceof CommitReader commits ? counted(CommitReader.class, commits) : result;
    } catch (InvocationTargetException failure) {
      throw failure.getCause();
    }
  }

  private static CompletionStage<HeadSum> sum(HeadSets sets, String collection) {
    return sets.read(
        transaction -> HeadSelection.all(transaction.catalog().requireByName(collection)),
        heads -> heads.sum(DocIdRange.ALL));
  }

  private static HeadSum now(CompletionStage<HeadSum> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void givenALargeCollectionThatIsRead_whenASmallOneIsNeeded_thenItDoesNotWait() {
    create(20 * CHAINS_PER_TURN);
    replica.create("Small", "{\"n\":1}", EncryptionChoice.NONE);
    List<String> done = new ArrayList<>();
    List<Runnable> worker = new ArrayList<>();
    var sets = new HeadSets(replica.database(), worker::add, CHAINS_PER_TURN, STORED_FROM);
    sum(sets, "Large").thenRun(() -> done.add("Large"));
    sum(sets, "Small").thenRun(() -> done.add("Small"));
    assertThat(worker).hasSize(1); // so that other work continues
    while (!worker.isEmpty()) {
      worker.remove(0).run();
    }
    assertThat(done).containsExactly("Small", "Large");
  }

  @Test
  void givenChangesWhileACollectionIsRead_thenTheSumContainsThem() {
    create(10 * CHAINS_PER_TURN);
    var random = new Random(2);
    int[] turns = {0};
    HeadSum sum =
        now(
            started()
                .read(
                    transaction -> {
                      if (turns[0]++ < 8) {
                        replica.delete("Large", large.remove(random.nextInt(large.size())));
                        create(1);
                      }
                      return HeadSelection.all(transaction.catalog().requireByName("Large"));
                    },
                    heads -> heads.sum(DocIdRange.ALL)));
    assertThat(turns[0]).isGreaterThan(8);
    assertThat(sum).isEqualTo(now(sum(started(), "Large")));
  }

  @Test
  void givenALargeCollection_whenTheNodeStartsAgain_thenOnlyChangesAreRead() {
    create(4 * STORED_FROM);
    now(sum(started(), "Large"));
    assertThat(documentsRead).isGreaterThanOrEqualTo(4 * STORED_FROM);
    replica.update("Large", large.get(7), "{\"n\":-1}");
    documentsRead = 0;
    HeadSum sum = now(sum(started(), "Large"));
    assertThat(documentsRead).isLessThan(STORED_FROM);
    HeadSets other = started();
    other.forget(Set.of(replica.collectionId("Large")));
    assertThat(now(sum(other, "Large"))).isEqualTo(sum);
  }
}
