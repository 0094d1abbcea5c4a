package io.defradb.node.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.defradb.client.DefraClient;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.ObjectStoreTests;
import io.defradb.objects.Id;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.Watch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses collections and other APIs inside a transaction that were opened outside it. */
@ParameterizedClass(name = "remote: {0}")
@ValueSource(booleans = {false, true})
@Tag("slow")
class ObjectTransactionsTest extends ObjectStoreTests {
  @Parameter boolean isRemote;

  private static final Account ANN = new Account("ann", 100);
  private static final Account BOB = new Account("bob", 1);

  record Account(@Id String id, int balance) {}

  record Receipt(@Id String id, int amount) {}

  private TypedCollection<Account> accounts;

  @BeforeEach
  void openAccounts() {
    accounts = store.collection(Account.class);
    accounts.save(ANN);
  }

  @Test
  void givenTwoTransactionsThatSaveIfNothingMatches_whenTheyOverlap_thenOnlyOneSaves() {
    var receipts = store.collection(Receipt.class);
    Consumer<Runnable> book =
        meanwhile ->
            store.inTransaction(any -> {
              boolean isFree = receipts.count() == 0;
              meanwhile.run();
              return isFree ? receipts.save(new Receipt(null, 1)) : null;
            });

    book.accept(() -> CompletableFuture.runAsync(() -> book.accept(() -> {})).join());

    assertThat(receipts.count()).isOne();
  }

  @Test
  void givenWritesOfEveryKind_whenRolledBack_thenOnlyTheWorkHasSeenThem() throws Exception {
    rollBack(() -> {
      accounts.delete("ann");
      accounts.save(BOB);
      graphql("mutation { create_Account(input: {id: \"cid\", balance: 3}) { id } }");
      createUntyped("dan");
      addSchema("type Note { text: String }");
      assertThat(graphql("{ _count(Account: {}) }")).contains("=3");
      return assertThat(accounts.get("ann")).isEmpty();
    });

    assertThat(accounts.list()).containsExactly(ANN);
    assertThatCode(() -> addSchema("type Note { text: String }")).doesNotThrowAnyException();
  }

  @Test
  void givenAReadInsideAndADebitOutside_whenCommitted_thenTheDebitCountsOnce() {
    store.inTransaction(transaction -> {
      var inside = transaction.collection(Account.class);
      int before = inside.get("ann").orElseThrow().balance;
      debit(10);
      return inside.save(new Account("before", before));
    });

    assertThat(accounts.get("ann")).contains(new Account("ann", 90));
  }

  @Test
  void givenAWriterOnAnotherThread_whenItConflicts_thenTheWorkIsRepeatedAndBothCountOnce() {
    var attempts = new AtomicInteger();
    store.inTransaction(transaction -> {
      debit(10);
      if (attempts.incrementAndGet() == 1) {
        assertThat(CompletableFuture.supplyAsync(() -> debit(1)).join().balance).isEqualTo(99);
      }
      return null;
    });

    assertThat(attempts).hasValue(2);
    assertThat(accounts.list()).containsExactly(new Account("ann", 89));
  }

  @Test
  void givenNestedTransactions_whenTheOuterIsRolledBack_thenTheirWritesAreGone() {
    rollBack(() -> {
      if (store instanceof EmbeddedDatabase database) {
        database.transact(inner -> inner.collection(Account.class).save(BOB));
      }
      return store.inTransaction(inner -> inner.collection(Account.class).delete("ann"));
    });

    assertThat(accounts.list()).containsExactly(ANN);
  }

  @Test
  void givenACaughtFailureOfNestedWork_whenItHasWritten_thenNothingIsCommitted() {
    assertThatThrownBy(() ->
            store.inTransaction(transaction -> {
              rollBack(() -> debit(10));
              return accounts.save(BOB);
            }))
        .hasMessageContaining("nested transaction failed");

    assertThat(accounts.list()).containsExactly(ANN);
  }

  @Test
  void givenACaughtFailureOfNestedWork_whenItHasOnlyRead_thenTheRestIsCommitted() {
    store.inTransaction(transaction -> {
      accounts.save(BOB);
      rollBack(accounts::list);
      return catchThrowable(() -> accounts.update("missing", account -> account));
    });

    assertThat(accounts.list()).containsExactlyInAnyOrder(ANN, BOB);
  }

  @Test
  void givenAWriteInTheFunctionOfAnUpdate_whenTheFunctionThrows_thenItIsNotStored() {
    assertThatThrownBy(() ->
            accounts.update(
                "ann",
                account -> {
                  accounts.save(BOB);
                  throw new IllegalStateException("cancelled");
                }))
        .hasMessage("cancelled");

    assertThat(accounts.list()).containsExactly(ANN);
  }

  @Test
  void givenACollectionThatIsFirstOpenedInTheWork_whenRolledBack_thenItIsEmptyAndUsable() {
    var receipts = new AtomicReference<TypedCollection<Receipt>>();
    rollBack(() -> {
      receipts.set(store.collection(Receipt.class));
      return receipts.get().save(new Receipt("lost", 1));
    });

    receipts.get().save(new Receipt("kept", 2));
    assertThat(receipts.get().list()).containsExactly(new Receipt("kept", 2));
  }

  @Test
  void givenAListenerThatStartsInTheWork_whenRolledBack_thenItGetsOnlyCommittedObjects()
      throws Exception {
    BlockingQueue<List<Account>> results = new LinkedBlockingQueue<>();
    var watch = new AtomicReference<Watch>();
    rollBack(() -> {
      accounts.save(BOB);
      watch.set(accounts.watch(results::add));
      return null;
    });

    try (Watch unused = watch.get()) {
      assertThat(results.poll(1, TimeUnit.MINUTES)).containsExactly(ANN);
    }
  }

  @Test
  void givenATruncation_whenCalledInTheWork_thenItIsRejected() {
    rollBack(() ->
        assertThatThrownBy(
                () -> {
                  if (store instanceof DefraClient client) {
                    client.call("POST", "/collections/Account/truncate", null);
                  } else {
                    ((EmbeddedDatabase) store).retention().truncate("Account", true);
                  }
                })
            .hasMessageContaining("transaction"));

    assertThat(accounts.list()).containsExactly(ANN);
  }

  private Account debit(int amount) {
    return accounts.update("ann", account -> new Account("ann", account.balance - amount));
  }

  private void createUntyped(String id) throws InterruptedException {
    if (store instanceof DefraClient client) {
      byte[] body = ("{\"id\":\"" + id + "\"}").getBytes(StandardCharsets.UTF_8);
      client.call("POST", "/collections/Account", body);
    } else {
      ((EmbeddedDatabase) store).collection("Account").create(Map.of("id", id));
    }
  }

  private void rollBack(Callable<?> work) {
    assertThatThrownBy(() ->
            store.inTransaction(transaction -> {
              try {
                work.call();
              } catch (Exception unexpected) {
                throw new AssertionError(unexpected);
              }
              throw new IllegalStateException("cancelled");
            }))
        .hasMessage("cancelled");
  }

  @Override
  protected Backend open(Path root) {
    return isRemote ? RemoteBackend.start(root) : super.open(root);
  }
}
