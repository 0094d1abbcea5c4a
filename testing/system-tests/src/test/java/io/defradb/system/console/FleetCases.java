package io.defradb.system.console;

import static io.defradb.system.console.Page.HOSTILE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Watches the members of a fleet. */
interface FleetCases extends ConsoleCases {
  String THOUSAND_MEMBERS =
      """
      const time = '2026-01-04T12:00:00Z';
      const members = Array.from({length: 1000}, (none, index) => {
        const n = index + 1;
        const state = n === 500 ? 'failing' : n % 300 === 0 ? 'silent' : n % 250 === 247 ? 'lagging' : 'ok';
        const withheld = n === 500 ? 12 : 0;
        return {
          name: `pump-${n}`, peerId: 'peer', role: 'device', group: 'main', state,
          labels: {site: n % 2 ? 'south' : 'north'}, hub: n % 3 ? 'hub-a' : 'hub-b',
          lastContact: state === 'silent' ? new Date(Date.parse(time) - n * 4e5).toISOString() : time,
          report: {
            version: '0.4.0', description: state === 'failing' ? 6 : 7,
            descriptionError: state === 'failing' ? arguments[0] : '',
            backlog: state === 'lagging' ? n * 3 : 0, backlogAgeSeconds: n, freeDiskBytes: n * 37e6,
            rejectedCommits: 0, sentBytes: n * 91e3, receivedBytes: n * 7e3, account: {withheld, lost: 0},
            problems: withheld ? ['[5f0c2b7a91de] Changes of 12 documents of Reading are withheld (outside_filter).'] : [],
            notes: n === 500 ? ['The documents of Reading have new DocIDs.'] : []}};
      });
      const fleet = {name: 'farm', self: 'hub-a', description: 7, rejectedConnections: 2, time, members};
      window.fleetStatus = JSON.stringify(fleet);
      """;

  @Test
  default void givenNoFleet_whenItsPageIsOpened_thenItSaysHowToGetOne() {
    page().go("fleet");
    page().expect("#fault", "not authorized");
    page()
        .driver
        .executeScript("sessionStorage.token = arguments[0]", Shop.ownerToken(shop().address));
    page().go("fleet");
    page().expect("main p", "defradb fleet apply");
    assertThat(page().see("#fault").isDisplayed()).isFalse();
  }

  /** A script replaces the response, because a test cannot run so many nodes. */
  @Order(3)
  @Test
  default void givenAThousandMembers_whenSearchedFilteredAndSorted_thenTheRightOnesComeFirst()
      throws Exception {
    String names = "tr.member td:first-child";
    page().driver.executeScript(THOUSAND_MEMBERS, HOSTILE);
    page()
        .intercept(
            "async (url, options) => url.endsWith('/fleet/status') ? new Response(fleetStatus) : realFetch(url, options)");
    page().go("fleet");
    page().expectAll("#range", "1 to 100 of 1,000");
    assertThat(page().texts("button.count")).contains("1,000 members", "1 failing", "3 silent");
    assertThat(page().texts(names)).startsWith("pump-500");
    assertThat(page().see("td.problem").getText()).endsWith(HOSTILE);
    assertThat(page().texts("td.problem")).anyMatch(text -> text.contains("are withheld"));
    assertThat(page().see("td.remark").getText()).endsWith("new DocIDs.");
    assertThat(page().texts("main img")).isEmpty();
    page().driver.executeScript(THOUSAND_MEMBERS, "the type Reading has no field pressure");
    page().go("fleet");
    page().expect("td.problem", "pressure");
    page().picture("fleet");
    page().pictureOfPhone("fleet");

    page().click("#next");
    page().expectAll("#range", "101 to 200 of 1,000");
    page().click("thead", "backlog");
    page().click("thead", "backlog");
    assertThat(page().texts(names)).startsWith("pump-997");
    page().click("button[data-state=silent]");
    assertThat(page().texts(names)).containsExactly("pump-300", "pump-600", "pump-900");
    assertThat(page().audit()).isEmpty();
    page().see("main input[type=search]").sendKeys("SITE=north 90");
    assertThat(page().texts(names)).containsExactly("pump-900");
  }
}
