package io.defradb.system.console;

import io.defradb.system.guide.Newcomer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Uses the console in a browser. Screenshots are written to {@code target/console}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledIf(value = "isBrowserThere", disabledReason = "no Chromium with its driver")
@Tag("long")
class ConsoleTest
    implements AppearanceCases,
        ListCases,
        EditCases,
        TransferCases,
        HistoryCases,
        OperationCases,
        LoginCases,
        QueryCases,
        FleetCases {
  private Newcomer newcomer;
  private Shop shop;
  private Page page;

  static boolean isBrowserThere() {
    return Files.isExecutable(Page.BROWSER) && Files.isExecutable(Page.DRIVER);
  }

  @BeforeAll
  void open(@TempDir Path home) throws Exception {
    newcomer = new Newcomer(home);
    shop = new Shop(home, newcomer);
    page = new Page(home);
    page.driver.get("http://" + shop.address + "/#collections");
  }

  @AfterEach
  void reset() {
    page.reset();
  }

  @AfterAll
  void close() {
    if (page != null) {
      page.close();
    }
    if (shop != null) {
      shop.close();
    }
    if (newcomer != null) {
      newcomer.close();
    }
  }

  @Override
  public Page page() {
    return page;
  }

  @Override
  public Shop shop() {
    return shop;
  }
}
