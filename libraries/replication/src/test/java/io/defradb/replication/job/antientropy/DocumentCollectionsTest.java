package io.defradb.replication.job.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.CommitReader;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.replication.gate.digest.MemoryHeads;
import io.defradb.replication.protocol.headexchange.DocumentSubset;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Documents to which a node subscribes, among several collections. */
class DocumentCollectionsTest {
  private final Random random = new Random(1);
  private final Replica replica =
      new Replica(
          "type A { n: Int } type B { n: Int } type User { n: Int }", WriteRandom.of(random), null);
  private final DocumentCollections collections = new DocumentCollections();
  private int lookups;

  private DocId user(int n) {
    return replica.create("User", "{\"n\":" + n + "}", EncryptionChoice.NONE);
  }

  /** Returns the documents that an exchange assigns to a collection. */
  private DocumentSubset followed(String collection, Set<DocId> docIds) {
    try (Transaction transaction = replica.database().begin(true)) {
      return collections
          .followed(counting(transaction), Set.of(), docIds)
          .apply(replica.collectionId(collection));
    }
  }

  /** Returns a transaction that counts the documents looked up in a collection. */
  private Transaction counting(Transaction transaction) {
    CommitReader commits =
        proxy(
            CommitReader.class,
            (method, arguments) -> {
              lookups += method.getName().equals("tip") ? 1 : 0;
              return call(transaction.commits(), method, arguments);
            });
    return proxy(
        Transaction.class,
        (method, arguments) ->
            method.getName().equals("commits") ? commits : call(transaction, method, arguments));
  }

  /** Answers a call. */
  private interface Answer {
    Object to(Method method, Object[] arguments) throws Exception;
  }

  private static <T> T proxy(Class<T> type, Answer answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> answer.to(method, arguments)));
  }

  private static Object call(Object target, Method method, Object[] arguments)
      throws IllegalAccessException, InvocationTargetException {
    method.setAccessible(true);
    return method.invoke(target, arguments);
  }

  @Test
  void givenDocuments_whenExchangedAgain_thenTheyAreNotLookedUpAgain() {
    Set<DocId> docIds = Set.of(user(1), user(2), MemoryHeads.docId(random, 0, 0));
    assertThat(followed("User", docIds).contains(docIds.iterator().next())).isTrue();
    assertThat(lookups).isEqualTo(9);
    docIds.forEach(docId -> assertThat(followed("User", docIds).contains(docId)).isTrue());
    assertThat(lookups).isEqualTo(9);
  }

  @Test
  void givenAnUnknownDocument_whenItArrives_thenOnlyItsCollectionIsCompared() {
    var other = new Replica("type User { n: Int }", WriteRandom.of(new Random(2)), null);
    DocId docId = other.create("User", "{\"n\":1}", EncryptionChoice.NONE);
    assertThat(followed("A", Set.of(docId)).contains(docId)).isTrue();
    assertThat(user(1)).isEqualTo(docId);
    assertThat(followed("A", Set.of(docId)).isEmpty()).isTrue();
    assertThat(followed("User", Set.of(docId)).contains(docId)).isTrue();
  }
}
