package io.defradb.embedded;

import static io.defradb.objects.Filters.eq;
import static io.defradb.objects.Filters.gt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.objects.CollectionName;
import io.defradb.objects.Counter;
import io.defradb.objects.Id;
import io.defradb.objects.Indexed;
import io.defradb.objects.Watch;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

public class ObjectCollectionsTest extends ObjectStoreTests {
  record Item(@Id String sku, String name, @Counter long stock) {}

  @CollectionName("Item")
  record NewerItem(
      @Id String sku,
      @Indexed(unique = true) String name,
      @Counter long stock,
      @Indexed int shelf) {}

  @CollectionName("Item")
  record OtherItem(@Id String sku, int name) {}

  record Line(@Id int order, @Id int position, String text) {}

  record Sale(String item) {}

  @Test
  void givenAnObject_whenSavedChangedDeletedAndSavedAgain_thenEachStateIsRead() throws Exception {
    var items = store.collection(Item.class);
    Item tea = items.save(new Item(null, "tea", 5));
    items.update(tea.sku, item -> new Item(item.sku, item.name, item.stock + 2));
    items.increment(tea.sku, Item::stock, -1);
    assertThat(items.get(tea.sku)).contains(new Item(tea.sku, "tea", 6));
    assertThat(graphql("{ commits { fieldName } }")).containsOnlyOnce("=name");
    assertThatThrownBy(() -> items.save(tea)).hasMessageContaining("increments of a counter");
    assertThatThrownBy(() -> items.update(tea.sku, item -> new Item("other", "", 6)))
        .hasMessageContaining("key cannot be changed");
    items.save(new Item(tea.sku, null, 6));
    assertThat(items.list()).containsExactly(new Item(tea.sku, null, 6));

    assertThat(items.delete(tea.sku)).isTrue();
    assertThat(items.delete(tea.sku)).isFalse();
    assertThatThrownBy(() -> items.update(tea.sku, item -> item))
        .hasMessageContaining("no object has this ID");
    items.save(tea);
    assertThat(items.get(tea.sku)).contains(tea);
  }

  @Test
  void givenATypeFromSdl_whenClassesOfSeveralVersionsUseIt_thenItGrowsAndKeepsItsValues()
      throws Exception {
    addSchema("type Item { sku: String name: String }");
    graphql("mutation { create_Item(input: {sku: \"a\", name: \"tea\"}) { sku } }");
    var older = store.collection(Item.class);
    var newer = store.collection(NewerItem.class);
    assertThat(newer.where(eq(NewerItem::shelf, 0)).count()).isOne();
    newer.save(new NewerItem("a", "tea", 0, 7));
    older.save(new Item("a", "mug", 0));

    assertThat(store.collection(NewerItem.class).list())
        .containsExactly(new NewerItem("a", "mug", 0, 7));
    assertThatThrownBy(() -> older.save(new Item("b", "mug", 0)))
        .hasMessageContaining("unique index");
    assertThatThrownBy(() -> store.collection(OtherItem.class))
        .hasMessageContaining("Field: name, Stored: String, Property: Int");
    assertThatThrownBy(() -> store.collection(String.class)).hasMessageContaining("no properties");
  }

  @Test
  void givenACompositeIdOrNone_whenSaved_thenObjectsStayApart() {
    var lines = store.collection(Line.class);
    lines.saveAll(List.of(new Line(1, 2, "a"), new Line(2, 1, "b")));
    lines.saveAll(List.of());
    assertThat(lines.get(List.of(2, 1))).contains(new Line(2, 1, "b"));
    var sales = store.collection(Sale.class);
    sales.saveAll(List.of(new Sale("tea"), new Sale("tea")));
    assertThat(sales.count()).isEqualTo(2);
    assertThatThrownBy(() -> sales.get("tea")).hasMessageContaining("@Id");
  }

  @Test
  void givenSeveralThreads_whenTheyOpenAndUpdate_thenNoUpdateIsLost() {
    inThreads(() -> store.collection(Item.class).save(new Item("a", "", 0)));
    var items = store.collection(Item.class);
    inThreads(() ->
        IntStream.range(0, 10)
            .forEach(
                i -> items.update("a", item -> new Item("a", item.name + "x", item.stock + 1))));
    assertThat(items.list()).containsExactly(new Item("a", "x".repeat(40), 40));
  }

  private static void inThreads(Runnable work) {
    IntStream.range(0, 4)
        .mapToObj(i -> CompletableFuture.runAsync(work, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void givenATransaction_whenItsWorkThrows_thenNothingIsStored() {
    var items = store.collection(Item.class);
    assertThatThrownBy(() ->
            store.inTransaction(transaction -> {
              transaction.collection(Item.class).save(new Item("a", "tea", 1));
              return transaction.collection(Item.class).update("missing", item -> item);
            }))
        .hasMessageContaining("missing");
    assertThat(items.count()).isZero();
    store.inTransaction(
        transaction -> transaction.collection(Item.class).save(new Item("a", "tea", 1)));
    assertThat(items.count()).isOne();
  }

  @Test
  void givenALiveQuery_whenObjectsChange_thenOnlyNewResultsAreDelivered() throws Exception {
    var items = store.collection(Item.class);
    BlockingQueue<List<Item>> results = new LinkedBlockingQueue<>();
    try (Watch watch =
        items
            .where(gt(Item::stock, 0))
            .watch(list -> {
              results.add(list);
              throw new IllegalStateException("a faulty listener");
            })) {
      assertThat(results.poll(1, TimeUnit.MINUTES)).isEmpty();
      items.save(new Item("a", "sold out", 0));
      Item mug = items.save(new Item("b", "mug", 1));
      assertThat(results.poll(1, TimeUnit.MINUTES)).containsExactly(mug);
      items.delete("b");
      assertThat(results.poll(1, TimeUnit.MINUTES)).isEmpty();
    }
    await()
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("defradb-watch-Item")));
  }

  @Test
  void givenObjectsWithoutAnId_whenAQueryDeletes_thenOnlyItsResultsAreGone() {
    var sales = store.collection(Sale.class);
    sales.saveAll(List.of(new Sale("tea"), new Sale("tea"), new Sale("mug")));

    assertThat(sales.where(eq(Sale::item, "tea")).deleteAll()).isEqualTo(2);
    assertThat(sales.list()).containsExactly(new Sale("mug"));
  }

  @Test
  void givenAListenerThatWrites_whenItsStoreIsClosed_thenItEndsWithoutAFailure() throws Exception {
    var sales = store.collection(Sale.class);
    var listener = new CompletableFuture<Thread>();
    var failure = new CompletableFuture<RuntimeException>();
    sales.watch(
        list -> {
          if (list.isEmpty()) {
            sales.save(new Sale("tea"));
          } else {
            listener.complete(Thread.currentThread());
          }
        },
        failure::complete);
    Thread thread = listener.get(1, TimeUnit.MINUTES);

    ((AutoCloseable) store).close();

    await().until(() -> !thread.isAlive());
    assertThat(failure).isNotDone();
    assertThatThrownBy(() -> sales.watch(list -> {})).hasMessageContaining("is closed");
  }
}
