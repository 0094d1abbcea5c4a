package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** Checks accessibility, themes, narrow screens and the keyboard. */
interface AppearanceCases extends ConsoleCases {
  /** Runs early, so that the pictures show only the shop's collections. */
  @Order(2)
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          overview    | overview                           | .sizes a  |
          documents   | documents/Order?where=[["status","eq","shipped"],["total","gt","80"]]&sort=-placed | a.related:not(.id) |
          document    | documents/Product/ID               | #save     |
          history     | history/ID                         | .op-create |
          graph       | history/ID?view=graph              | g.commit  |
          schema      | collections                        | #sdl      |
          indexes     | collections/Order                  | table     | #create-index
          replicator  | peers                              | code      | #add-replicator
          query       | query                              | .CodeMirror |
          changes     | feed                               | td code   |
          """)
  default void givenAPage_whenLightDarkOrNarrow_thenItFitsAndHasNoSeriousFinding(
      String name, String address, String loaded, String dialog) throws Exception {
    page().go(address.replace("ID", shop().sencha));
    page().see("main " + loaded);
    if (dialog != null) {
      page().click(dialog);
    }
    page().picture(name);
    var checks = new SoftAssertions();
    checks.assertThat(page().audit()).as("light").isEmpty();
    page().setColorScheme("dark");
    page().setWidth(360);
    page().picture(name + "-phone");
    checks.assertThat(page().audit()).as("dark and narrow").isEmpty();
    checks
        .assertThat(
            page()
                .driver
                .executeScript(
                    "return Math.max(...[...document.querySelectorAll('html, main, dialog')].map((e) => e.scrollWidth - e.clientWidth))"))
        .as("horizontal overflow")
        .isEqualTo(0L);
    checks.assertAll();
  }

  @Test
  default void givenANarrowScreen_whenTheMenuIsUsed_thenItOpensPagesAndSwitchesTheTheme() {
    page().setWidth(360);
    page().go("collections");
    page().see("#sdl");
    assertThat(page().see("#theme").isDisplayed()).isFalse();
    String light = page().see("body").getCssValue("background-color");
    page().click("#menu");
    page().click("#theme");
    assertThat(page().see("body").getCssValue("background-color")).isNotEqualTo(light);
    page().click("#theme");
    assertThat(page().see("body").getCssValue("background-color")).isEqualTo(light);
    page().click("#sidebar nav", "Customer");
    page().expectAll("h1", "Customer");
    assertThat(page().see("#theme").isDisplayed()).isFalse();
  }

  @Test
  default void givenOnlyAKeyboard_whenUsed_thenADocumentIsFoundOpenedAndChanged() throws Exception {
    page().go("collections");
    page().see("#sdl").sendKeys(Keys.chord(Keys.CONTROL, "k"));
    page().press("custom", Keys.ENTER);
    String second = page().see("tbody tr:nth-child(2) a.open").getDomAttribute("title");
    tabTo("a.open");
    page().press(Keys.ARROW_DOWN, Keys.ENTER);
    page().see("#save");
    tabTo("#field-city");
    page().press("Lyon", Keys.ENTER);
    page().expect("#notice", "Saved city.");
    assertThat(shop().get("/collections/Customer/" + second).get("city").asText()).contains("Lyon");
  }

  private void tabTo(String selector) {
    page()
        .eventually(() -> {
          page().press(Keys.TAB);
          assertThat(page().texts(selector + ":focus")).hasSize(1);
        });
  }
}
