package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** Reads the histories of documents, and restores earlier values. */
interface HistoryCases extends ConsoleCases {
  /** A script removes the values from the response, as the node does after seven days. */
  @Order(3)
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  default void givenChangesAndAConflict_whenShown_thenEachHasItsAuthorAndValues(boolean isOld) {
    if (isOld) {
      page()
          .intercept(
              """
              async (url, options) => {
                const response = await realFetch(url, options);
                const expire = (key, value) => key === 'before' || key === 'after' ? null : key === 'kept' ? {...value, value: null} : value;
                return url.includes('/changes/documents') ? new Response(JSON.stringify(await response.json(), expire)) : response;
              }\
              """);
    }
    page().go("history/" + shop().sencha);
    page().expectAll(".timeline h2", "Updated", "Updated", "Updated", "Updated", "Created");
    assertThat(page().texts(".summary h2 + span"))
        .map(author -> author.replaceAll("12D3.*", "12D3"))
        .containsExactly("by ben", "from peer 12D3", "by ann", "by ben", "by ann");
    assertThat(page().texts("li:nth-child(4) :is(del, ins)"))
        .containsExactly(
            "from Sencha",
            "to Sencha Uji",
            "from false",
            "to true",
            "from [\"green\"]",
            "to [\"green\",\"spring\"]");
    assertThat(page().texts("li:first-child [data-field=stock] ins")).containsExactly("to 61");
    assertThat(page().texts(".winner .value, .loser .value")).containsExactly("13.50", "12.90");
    assertThat(page().texts(".loser").get(0)).contains("from peer");
    assertThat(page().texts(".winner").get(0)).contains("by ann");
    assertThat(page().texts(".op-create ins")).contains("to T-100", "to Sencha", "to 40");
  }

  @Test
  default void givenTheLoserOfAConflict_whenItIsChosen_thenOnlyItsFieldIsWritten()
      throws Exception {
    page().go("history/" + shop().sencha);
    page().click(".loser .restore");
    page().confirm();
    page().expectAll("li:first-child ins", "to 12.90");
  }

  @Test
  default void givenAnEarlierVersion_whenRestored_thenItsValuesReturnExactlyAndCountersStay()
      throws Exception {
    shop().node.addSchema("type Meter { n: Int note: String uses: Int @crdt(type: pcounter) }");
    String docId = Shop.create(shop().node, "Meter", "n:9007199254740993 uses:1");
    Shop.update(shop().node, "Meter", docId, "n:2 note:'new' uses:1");
    page().go("history/" + docId);
    page().click(".op-create", "Restore this version");
    page().confirm();
    assertThat(Shop.query(shop().node, "{Meter{n note uses}}"))
        .hasToString("{\"Meter\":[{\"n\":9007199254740993,\"note\":null,\"uses\":2}]}");
    page().click("li:first-child [data-field=note] .restore");
    page().confirm();
    page().expectAll("li:first-child ins", "to new");
  }

  @Test
  default void givenALongHistory_whenShown_thenTheTimelineHasPagesAndTheGraphTheNewestCommits()
      throws Exception {
    shop().node.addSchema("type Clock { hour: Int minute: Int }");
    String docId = Shop.create(shop().node, "Clock", "hour:0");
    String update = "u%d: update_Clock(docID:'%s',input:{hour:%d,minute:1}){_docID} ";
    var mutation = new StringBuilder("mutation { ");
    for (int hour = 1; hour <= 1001; hour++) {
      mutation.append(update.formatted(hour, docId, hour));
    }
    Shop.query(shop().node, mutation.append("}").toString());
    page().go("history/" + docId);
    page().click("#older");
    page().expectAll("li:nth-child(40):last-child [data-field=hour] ins", "to 962");
    page().click(".tabs", "Graph");
    page().expect(".note", "there are more");
    assertThat(page().texts("g.composite text").get(0)).isEqualTo("1002");
  }

  @Test
  default void givenTheGraph_whenACommitIsChosen_thenItDescribesItself() throws Exception {
    String docId = Shop.create(shop().node, "Customer", "name:'Graf'");
    Shop.update(shop().node, "Customer", docId, "name:'Gräfin' city:'Graz'");
    page().go("history/" + docId + "?view=graph");
    page().click("g.composite circle");
    page().expect("code", page().see("g.composite").getDomAttribute("data-cid"));
    assertThat(page().texts("g.commit")).hasSize(2 + 3);

    WebElement first =
        page().driver.findElements(By.cssSelector("g.commit:not(.composite)")).get(2);
    page().driver.executeScript("arguments[0].focus()", first);
    page().press(Keys.ENTER);
    page().expect("code", first.getDomAttribute("data-cid"));
  }
}
