package io.defradb.db.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.ConflictRetry;
import io.defradb.db.StoreFixture;
import io.defradb.document.DocId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NoticeStoreTest {
  private final StoreFixture fixture = StoreFixture.inMemory();

  @AfterEach
  void close() {
    fixture.close();
  }

  private void change(Consumer<NoticeStore> change) {
    ConflictRetry.OWN.commit(
        fixture.database(), transaction -> change.accept(new NoticeStore(transaction)));
  }

  private List<AccountEntry> entries() {
    return fixture.database().read(transaction -> new NoticeStore(transaction).entries());
  }

  private static AccountEntry afterAcknowledgement(Notice reason, String... docIds) {
    return new AccountEntry(
        AccountEntry.State.of(reason), reason.label(), "Note", docIds.length, List.of(docIds), 1);
  }

  private static List<DocId> documents(int from, int to) {
    return IntStream.range(from, to).mapToObj(number -> new DocId("bae-" + number)).toList();
  }

  @Test
  void givenMoreDocumentsThanAnEntryNames_whenAdded_thenAllAreCountedAndFewAreStored() {
    change(store -> store.add(Notice.ERASED, "Note", documents(0, 2)));
    change(store -> store.add(Notice.ERASED, "Note", documents(0, 1000)));

    assertThat(entries())
        .containsExactly(AccountEntry.of(Reason.ERASED, "Note", 1000, documents(0, 5)));
    change(store -> assertThat(store.named(Notice.ERASED, "Note")).hasSize(NoticeStore.NAMED_MAX));
  }

  @Test
  void givenWithheldDocuments_whenAllAreResolved_thenTheEntryEnds() {
    change(store -> store.add(Notice.OUTSIDE_FILTER, "Note", documents(0, 2)));

    change(store -> store.resolve(Notice.OUTSIDE_FILTER, "Note", documents(0, 1)));
    assertThat(entries())
        .containsExactly(AccountEntry.of(Reason.OUTSIDE_FILTER, "Note", 1, documents(1, 2)));
    change(store -> store.resolve(Notice.OUTSIDE_FILTER, "Note", documents(1, 2)));
    assertThat(entries()).isEmpty();
  }

  @Test
  void givenAnAcknowledgedEntry_whenADocumentIsAdded_thenOnlyThatDocumentIsShown() {
    change(store -> store.add(Notice.ERASED, "Note", documents(0, 3)));
    change(store -> store.add(Notice.ERASED, "Task", documents(0, 1)));
    change(store -> assertThat(store.acknowledge("erased", "Note")).hasSize(1));
    assertThat(entries()).extracting(AccountEntry::collection).containsExactly("Task");

    change(store -> store.add(Notice.ERASED, "Note", documents(2, 3)));

    assertThat(entries()).contains(afterAcknowledgement(Notice.ERASED, "bae-2"));
  }

  @Test
  void givenEqualLossesWithoutWritesBetweenThem_whenEachIsAcknowledged_thenTheirIdsDiffer() {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      change(store -> store.add(Notice.REVOKED_BACKLOG, "", 5, List.of()));
      ids.add(entries().get(0).id());
      change(store -> store.acknowledge(Set.copyOf(ids)));
    }

    assertThat(ids).doesNotHaveDuplicates();
  }

  @Test
  void givenAnAcknowledgedFinding_whenFoundAgain_thenItReturnsOnlyWithFurtherDocuments() {
    change(store -> store.replace(Notice.REJECTED, "Note", 2, documents(0, 2)));
    change(store -> store.acknowledge(null, null));

    change(store -> store.replace(Notice.REJECTED, "Note", 2, documents(0, 2)));
    assertThat(entries()).isEmpty();
    change(store -> store.replace(Notice.REJECTED, "Note", 2, documents(1, 3)));
    assertThat(entries()).containsExactly(afterAcknowledgement(Notice.REJECTED, "bae-1", "bae-2"));
  }
}
