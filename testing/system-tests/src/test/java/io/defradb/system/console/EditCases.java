package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Creates, changes and deletes documents. */
interface EditCases extends ConsoleCases {
  @Test
  default void givenValuesOfEveryKind_whenEnteredAndEdited_thenTheyAreExactAndOthersAreNotWritten()
      throws Exception {
    shop()
        .node
        .addSchema(
            """
            type Sample {
              big: Int hits: Int @crdt(type: pncounter) ratio: Float small: Float32 at: DateTime
              amount: String @decimal
              bytes: Blob data: JSON list: [Int] flag: Boolean text: String blank: String lines: String
            }\
            """);
    page().go("documents/Sample");
    page().click("#create");
    Map.of(
            "big",
            "9223372036854775807",
            "hits",
            "9007199254740993",
            "ratio",
            "0.30000000000000004",
            "small",
            ".1",
            "at",
            "2026-01-02T03:04:05.123456789+05:30",
            "bytes",
            "00ff",
            "data",
            "{\"a\": [1e-7, null]}",
            "list",
            "[-9007199254740993, null]",
            "amount",
            "12345678901234567890.10",
            "text",
            " é ")
        .forEach((field, text) -> page().see("#field-" + field).sendKeys(text));
    page().choose("#field-flag", "false");
    page().click("#null-blank");
    page().click("#save");
    String docId = page().see(".title code").getText();
    String expected =
        "{'_docID':'%s','amount':'12345678901234567890.10','at':'2026-01-02T03:04:05.123456789+05:30','big':%s,'blank':'','bytes':'00ff','data':{'a':[1e-7,null]},'flag':false,'hits':%s,'list':[-9007199254740993,%s],'ratio':0.30000000000000004,'small':0.1,%s}";
    expectStored(
        docId,
        expected.formatted(
            docId, "9223372036854775807", "9007199254740993", "null", "'text':' é '"));

    Shop.update(shop().node, "Sample", docId, "lines:'a\\r\\nb'");
    page().go("documents/Sample/" + docId);
    page().see("#field-big").sendKeys(Keys.BACK_SPACE, "6");
    page().see("#field-list").sendKeys(Keys.END, Keys.LEFT, ",3");
    page().type("#field-hits", "2");
    page().click("#null-text");
    Shop.update(shop().node, "Sample", docId, "hits:10");
    page().click("#save");
    page().expect("#notice", "Saved");
    expectStored(
        docId,
        expected.formatted(
            docId, "9223372036854775806", "9007199254741005", "null,3", "'lines':'a\\r\\nb'"));
    assertThat(shop().get("/changes/documents/" + docId).at("/results/0/fields"))
        .hasToString("[\"big\",\"hits\",\"list\",\"text\"]");

    page().expect(".total", "9007199254741005");
    page().type("#field-data", "[9007199254740993]");
    page().click("#save");
    page().expect(".saving .problem", "9007199254740993");
  }

  private void expectStored(String docId, String json) throws Exception {
    assertThat(shop().get("/collections/Sample/" + docId))
        .isEqualTo(new ObjectMapper().readTree(json.replace('\'', '"')));
  }

  @Test
  default void givenAFieldThatChangedMeanwhile_whenSaved_thenOnlyASecondSaveOverwritesIt()
      throws Exception {
    String docId = Shop.create(shop().node, "Customer", "name:'Ada' city:'Bath'");
    page().go("documents/Customer/" + docId);
    page().type("#field-city", "York");
    Shop.update(shop().node, "Customer", docId, "city:'Hull'");
    page().click("#save");
    page().expect(".saving .problem", "city is now Hull");
    assertThat(shop().get("/collections/Customer/" + docId).get("city").asText()).isEqualTo("Hull");

    page()
        .driver
        .executeScript("window.confirm = () => { document.title = 'asked'; return false; }");
    page().click("a.above");
    page().eventually(() -> assertThat(page().driver.getTitle()).isEqualTo("asked"));
    assertThat(page().driver.getCurrentUrl()).endsWith(docId);
    page().click("#save");
    page().expect("pre", "York");
  }

  @Test
  default void givenALostResponse_whenSavedAgain_thenAnAmountIsAddedOnce() throws Exception {
    shop().node.addSchema("type Tally { hits: Int @crdt(type: pncounter) }");
    String docId = Shop.create(shop().node, "Tally", "hits:1");
    page().go("documents/Tally/" + docId);
    page().type("#field-hits", "2");
    page()
        .intercept(
            """
            async (url, options) => {
              const response = await realFetch(url, options);
              return url.includes('/tx/') ? Promise.reject(new TypeError('lost')) : response;
            }\
            """);
    page().click("#save");
    page().expect(".saving .problem", "may have been saved");

    page().click("#save");

    page().expect("#notice", "No field has changed");
    assertThat(shop().get("/collections/Tally/" + docId).get("hits").asInt()).isEqualTo(3);
  }

  @Test
  default void givenARelation_whenItsTargetIsChosenByName_thenItIsStored() throws Exception {
    shop().node.addSchema("type Folder { name: String parent: Folder }");
    Shop.create(shop().node, "Folder", "name:'other'");
    Shop.create(shop().node, "Folder", "name:'100% root'");
    page().go("documents/Folder/new");
    page().click(".fields", "Choose");
    page().type("dialog input", "%");
    page().expectAll(".results button > :first-child", "100% root");
    page().click(".results button");
    page().click("#save");
    page().expect("a.related", "100% root");
  }

  @Test
  default void givenDocuments_whenDeletedFromTheListOrTheirPage_thenOnlyTheirHistoryRemains()
      throws Exception {
    shop().node.addSchema("type Draft { name: String }");
    Shop.send(
        shop().node, "POST", "/collections/Draft", "[{'name':'a'},{'name':'b'},{'name':'c'}]");
    page().go("documents/Draft?sort=name");
    page().click("thead input");
    page().click("tbody tr:nth-child(2) input");
    page().click("#delete");
    page().confirm();
    page().expectAll("td[data-field=name]", "b");

    page().click("td[data-field=name]");
    String docId = page().see(".title code").getText();
    page().click("#delete");
    page().confirm();
    page().expect(".empty", "no documents");
    page().go("history/" + docId);
    page().expectAll(".timeline h2", "Deleted", "Created");
    assertThat(page().texts("del, ins")).containsExactly("from b", "to b");
    assertThat(page().texts(".restore")).isEmpty();
  }
}
