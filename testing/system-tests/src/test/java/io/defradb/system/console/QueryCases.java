package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Runs requests in GraphiQL. */
interface QueryCases extends ConsoleCases {
  String RESPONSE = ".graphiql-response";

  @Order(3)
  @Test
  default void givenAQuery_whenRun_thenItsResponseIsShown() throws Exception {
    run(
        "{\n  Order(order: {code: ASC}, limit: 3) {\n    code\n    total\n    customer { name }\n  }\n}",
        "");
    page().expect(RESPONSE, "\"code\": \"A-1001\"");
    page().picture("query-result");
    assertThat(page().audit()).isEmpty();

    page().click(".graphiql-query-editor .CodeMirror");
    page().press(Keys.ESCAPE);
    page().see(".graphiql-execute-button:focus");
  }

  @Test
  default void givenLargeNumbers_whenSentOrShown_thenNoneIsRounded() throws Exception {
    shop().node.addSchema("type Star { distance: Float number: Int }");
    Shop.create(shop().node, "Star", "distance:1e25 number:9007199254740993");
    run(
        "query ($far: Float64) { Star(filter: {distance: {_gt: $far}}) { distance number } }",
        "{\"far\": 1e24}");
    page().expect(RESPONSE, "1e+25");
    page().expect(RESPONSE, "9007199254740993");
    run(
        "query ($n: Int) { Star(filter: {number: {_eq: $n}}) { number } }",
        "{\"n\": 9007199254740993}");
    page().expect(RESPONSE, "beyond 53 bits");
  }

  @Test
  default void givenASubscription_whenSomethingChanges_thenItIsShown() throws Exception {
    shop().node.addSchema("type Word { text: String }");
    run("subscription { Word { text } }", "");
    page()
        .eventually(() -> { // changes before the subscription is established are not reported
          Shop.create(shop().node, "Word", "text:'told " + System.nanoTime() + "'");
          assertThat(page().see(RESPONSE).getText()).contains("told");
        });
  }

  @Test
  default void givenANodeThatIsGone_whenQueried_thenTheResponseSaysSo() {
    page().intercept("() => Promise.reject(new TypeError('x'))");
    run("{ Order { code } }", "");
    page().expect(RESPONSE, "The node does not answer");
  }

  private void run(String request, String variables) {
    page().go("query");
    fill(".graphiql-query-editor .CodeMirror", request);
    fill(".graphiql-editor-tool .CodeMirror", variables);
    page().click(".graphiql-execute-button");
  }

  private void fill(String editor, String text) {
    page()
        .driver
        .executeScript("arguments[0].CodeMirror.setValue(arguments[1])", page().see(editor), text);
  }
}
