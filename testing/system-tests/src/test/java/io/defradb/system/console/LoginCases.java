package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.DefraClient;
import io.defradb.error.DefraException;
import io.defradb.testing.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Uses a node that requires a login, and has roles and a policy. */
interface LoginCases extends ConsoleCases {
  String POLICY =
      """
      name: memos
      resources:
        memo:
          permissions:
            read: {expr: owner + reader}
            update: {expr: owner}
            delete: {expr: owner}
          relations: {owner: {types: [actor]}, reader: {types: [actor]}}
      """;

  @Test
  default void givenRightsThatHideDocuments_whenLoggedIn_thenTheConsoleNamesTheUserAndTheRule(
      @TempDir Path home) throws Exception {
    page().go("collections");
    String address = "127.0.0.1:" + FreePorts.next();
    shop()
        .newcomer
        .start(
            "defradb start --store memory --no-keyring --no-p2p --require-auth --node-acp-enable true --document-acp-type local --rootdir %s --url %s --identity %s"
                .formatted(home, address, Shop.OWNER.privateKey().raw().toHex()));
    String token = Shop.ownerToken(address);
    try (DefraClient admin = Shop.login(address, token)) {
      String key = addMemos(admin);
      page()
          .driver
          .get("http://ann:" + key + "@" + address + "/openapi.json"); // as if typed in the dialog
      page().driver.get("http://" + address + "/#documents/Memo");

      page().expectAll("#caller", "ann");
      page().expectAll("td[data-field=text]", "for staff");
      page().expect(".title", "1 document");
      page().expect(".rights", "only the documents that ann may read");
      assertThat(page().texts("#create, #import, tbody input")).isEmpty();
      page().picture("rights");
      page().go("documents/Wage");
      page().expect(".rights", "no role of ann may read Wage");
      page().go("overview");
      page().expectAll(".sizes .faint", "1 document that you may read", "hidden by your roles");
      page().expectAll("#health", "Healthy");

      page().go("documents/Memo");
      page().see("tbody");
      page().click("#caller");
      page().expect("dialog", "did:apikey:ann (api-key)");
      page().type("#token", "wrong" + Keys.ENTER);
      page().eventually(() -> assertThat(page().see("dialog .problem").getText()).isNotEmpty());
      page().type("#token", token + Keys.ENTER);
      page().expect("#caller", "did:key:");
      page().expect(".title", "2 documents");

      manageLogins(address);
    } finally {
      page().driver.get("http://" + shop().address + "/#collections");
    }
  }

  /** Creates a role and a key, which works until it is revoked. */
  private void manageLogins(String address) throws Exception {
    page().go("logins");
    page().click("#add-role");
    page().type("#name", "payroll");
    page().click("input[name=Reads][value=Wage]");
    page().confirm();
    page().expect("main", "payroll");
    page().click("#add-key");
    page().type("#name", "ben");
    page().click("input[value=payroll]");
    page().click("dialog .main");
    String key = page().see("#new-key").getText();
    page().click("dialog .cancel");
    page().expect("main", "ben");
    page().picture("logins");
    page().pictureOfPhone("logins");
    assertThat(page().audit()).isEmpty();

    try (DefraClient ben = Shop.login(address, key)) {
      assertThat(Shop.send(ben, "GET", "/node/caller", "").get("read")).hasToString("[\"Wage\"]");
      page().click("button[aria-label$='of ben']");
      page().confirm();
      page().expect("#notice", "Revoked the key.");
      assertThatThrownBy(() -> Shop.send(ben, "GET", "/node/caller", ""))
          .isInstanceOf(DefraException.class);
    }
  }

  /** Returns an API key that may read one of two memos. */
  private static String addMemos(DefraClient admin) throws InterruptedException {
    JsonNode policy = Shop.send(admin, "POST", "/acp/document/policy", POLICY).get("PolicyID");
    admin.addSchema(
        "type Memo @policy(id: "
            + policy
            + ", resource: \"memo\") { text: String } type Wage { n: Int }");
    Shop.create(admin, "Memo", "text:'private'");
    Shop.send(
        admin,
        "POST",
        "/acp/document/relationship",
        "{'CollectionName':'Memo','DocID':'%s','Relation':'reader','TargetActor':'did:apikey:ann'}"
            .formatted(Shop.create(admin, "Memo", "text:'for staff'")));
    Shop.send(admin, "PUT", "/roles/staff", "{'read':['Memo']}");
    return Shop.send(admin, "POST", "/api-keys", "{'name':'ann','roles':['staff']}")
        .get("key")
        .asText();
  }
}
