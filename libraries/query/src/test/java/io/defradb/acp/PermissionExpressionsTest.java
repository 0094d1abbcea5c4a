package io.defradb.acp;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess.Permission;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The meaning of the expressions in a policy. */
class PermissionExpressionsTest {
  private static final String POLICY =
      """
      name: books
      resources:
        book:
          relations:
            owner: {types: [actor]}
            a: {types: [actor]}
            b: {types: [actor]}
          permissions:
            read: {expr: owner}
            update: {expr: "owner + (%s)"}
            delete: {expr: owner}
      """;

  /**
   * The columns {@code neither} to {@code both} say whether an actor with those relations has the
   * permission.
   */
  @ParameterizedTest
  @CsvSource({
    "a + b,       false, true,  true,  true",
    "a & b,       false, false, false, true",
    "a - b,       false, true,  false, false",
    "a + b - b,   false, true,  false, false",
    "a - b + b,   false, true,  true,  true",
    "a - (b - a), false, true,  false, true",
  })
  void givenAnExpression_whenAsked_thenItGivesThePermissionToWhoItSays(
      String expression, boolean neither, boolean onlyA, boolean onlyB, boolean both) {
    assertThat(isAllowed(expression)).isEqualTo(neither);
    assertThat(isAllowed(expression, "a")).isEqualTo(onlyA);
    assertThat(isAllowed(expression, "b")).isEqualTo(onlyB);
    assertThat(isAllowed(expression, "a", "b")).isEqualTo(both);
  }

  private static boolean isAllowed(String expression, String... relations) {
    var book = new AnnsBook(POLICY.formatted(expression));
    for (String relation : relations) {
      book.relateBob(relation);
    }
    return book.isAllowed(AnnsBook.BOB, Permission.UPDATE);
  }
}
