package io.defradb.acp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.DocumentAccess.Permission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Policies designed to keep a node busy. Any caller with an identity may add them. */
@Timeout(60)
class HostilePolicyTest {
  private static final String BOOKS =
      """
      name: books
      resources:
        book:
          relations:
            owner: {types: [actor]}
          permissions:
            update: {expr: owner}
            delete: {expr: owner}
      """;

  private final DocumentAccess access = AccessInMemory.begin();

  private void assertRefused(String policy, String reason) {
    assertThatThrownBy(() -> access.addPolicy(AnnsBook.ANN, policy)).hasMessageContaining(reason);
  }

  @Test
  void givenAnAliasOfWhatItStandsIn_whenAdded_thenItIsRefused() {
    assertRefused("name: x\nresources: &a\n  b: *a\n", "yaml: anchor 'a' value contains itself");
    assertRefused("name: &a [*a]", "yaml: anchor 'a' value contains itself");
  }

  @Test
  void givenALongTextThatManyAliasesRepeat_whenAdded_thenItIsRefused() {
    var policy = new StringBuilder(BOOKS);
    policy.append("      read: {expr: &e \"owner + ").append("a".repeat(100_000)).append("\"}\n");
    for (int i = 0; i < 100; i++) {
      policy.append("      p").append(i).append(": {expr: *e}\n");
    }
    assertRefused(policy.toString(), "yaml: document is too large");
  }

  @Test
  void givenALongKeyThatManyAliasesRepeat_whenAdded_thenItIsRefused() {
    String meta = "name: x\nmeta:\n  a: &k " + "a".repeat(100_000) + "\n";
    assertRefused(meta + "  *k : b\n".repeat(100), "yaml: document is too large");
  }

  @Test
  void givenManyEmptyLines_whenAdded_thenTheyAreRead() {
    String lines = "\n".repeat(400_000);
    assertThat(access.addPolicy(AnnsBook.ANN, lines + BOOKS + lines + "version: x")).isNotEmpty();
  }

  @Test
  void givenPermissionsThatDoubleWithEachOther_whenAsked_thenOnlyTheOwnerHasThem() {
    var policy = new StringBuilder(BOOKS).append("      read: {expr: owner + p0}\n");
    for (int i = 0; i < 40; i++) {
      String next = "p" + (i + 1);
      policy.append("      p%d: {expr: %s + %s}\n".formatted(i, next, next));
    }
    policy.append("      p40: {expr: _this}\n");
    var book = new AnnsBook(policy.toString());

    assertThat(book.isAllowed(AnnsBook.ANN, Permission.READ)).isTrue();
    assertThat(book.isAllowed(AnnsBook.BOB, Permission.READ)).isFalse();
  }
}
