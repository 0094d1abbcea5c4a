package io.defradb.system.console;

import static io.defradb.system.console.Page.HOSTILE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** Pages through documents, filters and sorts them, and follows their relations. */
interface ListCases extends ConsoleCases {
  @ParameterizedTest
  @ValueSource(strings = {"", "total", "-status", "paid", "placed"})
  default void givenAnOrder_whenPagedForwardsAndBack_thenTheRowsAreThoseOfOneQuery(String sort)
      throws Exception {
    String direction = sort.startsWith("-") ? ":DESC}" : ":ASC}";
    String first = sort.isEmpty() ? "" : "{" + sort.replace("-", "") + direction;
    List<String> codes =
        Shop.query(shop().node, "{Order(order:[" + first + "{_docID" + direction + "]){code}}")
            .findValuesAsText("code");
    page().go("documents/Order?hide=total,customer_id,product_id&sort=" + sort);
    expectRows(codes, 0, 50);
    page().click("#next");
    expectRows(codes, 50, 100);
    page().click("#next");
    expectRows(codes, 100, Shop.ORDERS);
    page().click("#previous");
    expectRows(codes, 50, 100);
  }

  private void expectRows(List<String> codes, int from, int to) {
    page().expectAll("#range", (from + 1) + " to " + to + " of " + Shop.ORDERS);
    assertThat(page().texts("td[data-field=code]")).isEqualTo(codes.subList(from, to));
  }

  @Test
  default void givenACountThatNeverEnds_whenPaged_thenTheRowsAreReadByKeyWithoutIt() {
    page()
        .intercept(
            """
            (url, options) => {
              (window.bodies ??= []).push(options.body ?? '');
              return options.body?.includes('_count') ? new Promise(() => {}) : realFetch(url, options);
            }\
            """);
    page().go("documents/Order");
    page().expectAll("#range", "1 to 50 of …");
    page().click("#next");
    page().expectAll("#range", "51 to 100 of …");
    assertThat((String) page().driver.executeScript("return bodies.join()"))
        .contains("limit: 51", "{\"_docID\":{\"_gt\":\"bae-")
        .doesNotContain("offset");
  }

  @Test
  default void givenConditions_whenAppliedAndSorted_thenTheAddressKeepsThem() throws Exception {
    String[] codes =
        Shop.query(
                shop().node,
                "{Order(filter:{status:{_eq:'shipped'},total:{_gt:100}},order:{total:DESC}){code}}")
            .findValuesAsText("code")
            .toArray(String[]::new);
    assertThat(codes).hasSizeBetween(5, 50);
    page().go("documents/Order");
    page().click("#add-filter");
    page().choose(".condition [aria-label=Field]", "status");
    page().type(".condition input", "SHIP");
    page().click("#add-filter");
    page().choose(".condition:last-child [aria-label=Field]", "{}");
    page().type(".condition:last-child input", "{total: {_gt: 100}}" + Keys.ENTER);
    page().expect("#range", "of " + codes.length);
    page().click("thead", "total");
    page().see("th[aria-sort=ascending]");
    page().press(Keys.ENTER);
    page().expectAll("td[data-field=code]", codes);

    page().click("a.open");
    page().see("#save");
    page().driver.navigate().back();
    page().expectAll("td[data-field=code]", codes);

    page().choose(".condition [aria-label=Field]", "total");
    page().click(".filters", "Apply");
    page().expect("#fault", "total needs a number");
    assertThat(page().texts("tbody tr")).isEmpty();
  }

  @Test
  default void givenARelation_whenFollowedBothWays_thenItsDocumentsAreShown() {
    page().go("documents/Order?sort=code");
    String name = page().see("td[data-field=customer_id] a:not(.id)").getText();
    page().click("td[data-field=customer_id] a");
    page().expectAll("h1", name);
    page().click("a.referrers");
    page().expect("td[data-field=code]", "A-1001");
    page()
        .eventually(
            () -> assertThat(page().texts("td[data-field=customer_id]")).containsOnly(name));
  }

  @Test
  default void givenMarkupAndALargeValue_whenShown_thenTheyStayShortTexts() throws Exception {
    shop().node.addSchema("type Comment { name: String data: JSON constructor: String }");
    page().go("feed");
    page().expect("#position", "up to");
    String docId =
        shop()
            .node
            .graphql(
                "mutation($n:String,$d:JSON){create_Comment(input:{name:$n,data:$d}){_docID}}",
                Map.of("n", HOSTILE, "d", List.of(HOSTILE, "Zed ".repeat(1000))))
            .findValue("_docID")
            .asText();
    page().expect("td", "<img src=x");
    assertThat(page().texts("img")).isEmpty();
    page().click("a[href='#history/" + docId + "']");
    page().expect("ins", HOSTILE);
    assertThat(page().texts("img")).isEmpty();
    page().click(".tabs", "Fields");
    assertThat(page().see("#field-name").getDomProperty("value")).isEqualTo(HOSTILE);
    assertThat(page().texts("img")).isEmpty();
    page().click("a.above");
    page().expectAll("td[data-field=name]", HOSTILE);
    assertThat(page().texts("td")).contains("null").allMatch(text -> text.length() < 400);
    assertThat(page().texts("img")).isEmpty();
  }

  @Test
  default void givenAView_whenListed_thenItsRowsAreShownWithoutDocIds() throws Exception {
    Shop.send(
        shop().node,
        "POST",
        "/view",
        "{'Query':'Order{code}','SDL':'type Codes @materialized(if: false) {code: String}'}");
    page().go("documents/Codes?sort=code");
    page().click("#next");
    page().expect("tr:first-child td", "A-1051");
    assertThat(page().texts("th")).containsExactly("codeString");
    assertThat(page().texts("#create, #import")).isEmpty();
  }
}
