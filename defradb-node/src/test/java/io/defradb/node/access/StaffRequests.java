package io.defradb.node.access;

import io.defradb.multiformats.Bytes;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/** Generates random requests about the employees of a {@code StaffNode}. */
record StaffRequests(Random random, List<String> docIds) {
  /** Stands for the CID of a commit, which differs between nodes. */
  static final String CID = "THE_CID";

  static final String FIELDS = "{name age grade salary review scores}";

  record Call(String method, String path, String body) {}

  /** Returns input for all secret fields. Few values are possible, so that guesses often hit. */
  static String secrets(Random random) {
    var values = new StaffRequests(random, List.of());
    return "salary:"
        + values.salary()
        + ",review:"
        + values.any("null", "'good'", "'good, and getting better'", "''")
        + ",scores:"
        + values.any("null", "[]", "[1,null]", "[2,3]");
  }

  private String any(String... options) {
    return options[random.nextInt(options.length)];
  }

  private String salary() {
    return any("null", "1", "2", "70000");
  }

  private String docId() {
    return docIds.get(random.nextInt(docIds.size()));
  }

  private String name() {
    return "'e" + random.nextInt(docIds.size() + 2) + "'";
  }

  private String condition() {
    return any(
        "{salary:{" + any("_eq", "_ne", "_gt", "_le") + ":" + salary() + "}}",
        "{salary:{_in:[1,2]}}",
        "{review:{_like:'good%'}}",
        "{scores:{_any:{_gt:1}}}",
        "{age:{_ge:" + random.nextInt(3) + "}}");
  }

  String filter() {
    return any(
        condition(),
        "{_not:" + condition() + "}",
        "{" + any("_and", "_or") + ":[" + condition() + "," + condition() + "]}");
  }

  private String order() {
    return "{" + any("salary", "review", "age") + ":" + any("ASC", "DESC") + "}";
  }

  private String aggregate(String target) {
    return any("_sum", "_avg", "_min", "_max") + "(" + target + ":{field:salary})";
  }

  private String query() {
    String start =
        any(
            "query{",
            "query{",
            "query{",
            "query @explain(type:execute){",
            "query @explain(type:analyze){");
    // The rows of a materialized view are public, so their analysis has times, which always differ.
    String view = start.contains("analyze") ? "Computed" : any("Computed", "Stored");
    return start
        + any(
            "Employee(filter:" + filter() + ",order:" + order() + ",limit:4)" + FIELDS,
            "Employee(showDeleted:true,order:"
                + order()
                + "){name _sum(scores:{}) _count(scores:{})}",
            "Employee(groupBy:[salary]){salary _count(_group:{}) " + aggregate("_group") + "}",
            "Employee(filter:{_alias:{pay:{_gt:1}}}){name pay:salary}",
            aggregate("Employee") + " _count(Employee:{filter:" + filter() + "})",
            "Team(filter:{members:"
                + filter()
                + "}){title members(order:"
                + order()
                + ")"
                + FIELDS
                + "}",
            "Team{title " + aggregate("members") + "}",
            view + "{name salary}",
            "Employee(cid:'" + CID + "')" + FIELDS,
            "commits(docID:'" + docId() + "'){fieldName height delta links{name}}",
            "latestCommits(docID:'" + docId() + "',fieldName:'review'){delta height}")
        + "}";
  }

  private String mutation() {
    return "mutation{"
        + any(
            "update_Employee(filter:" + filter() + ",input:{age:" + random.nextInt(3) + "})",
            "update_Employee(docID:'" + docId() + "',input:{salary:" + salary() + "})",
            "create_Employee(input:{name:" + name() + "," + secrets(random) + "})",
            "upsert_Employee(filter:" + filter() + ",create:{name:" + name() + "},update:{age:2})",
            "delete_Employee(filter:{salary:{_eq:2}})")
        + FIELDS
        + "}";
  }

  private static String body(String graphql) {
    return "{'query':'" + graphql.replace("'", "\\'") + "'}";
  }

  private String jsonFilter() {
    return filter().replaceAll("(\\w+):", "'$1':");
  }

  private String feedFilter() {
    return any("", "&filter=" + encoded("{'Employee':" + jsonFilter() + "}"));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text.replace('\'', '"'), StandardCharsets.UTF_8);
  }

  private String ccip() {
    return "0x"
        + Bytes.utf8(body("{Employee(filter:" + filter() + ")" + FIELDS + "}").replace('\'', '"'))
            .toHex();
  }

  /**
   * Returns a request for an operation of the API. Operations without documents get no arguments.
   */
  Call next(String method, String route, int number) {
    String operation = method + " " + route;
    String path =
        route
            .replace("{name}", "Employee")
            .replace("{docID}", docId())
            .replace("{data}", ccip())
            .replaceAll("\\{\\w+}", "0");
    String parameters =
        switch (operation) {
          case "GET /graphql" -> "?query=" + encoded(query());
          case "GET /changes" ->
              "?include=before,after,delta,block,fields,conflicts&kinds=document,access&fold="
                  + any("none", "document")
                  + feedFilter();
          case "GET /changes/snapshot" -> "?collections=Employee" + feedFilter();
          case "GET /block/verify-signature" -> "?cid=" + CID;
          default -> "";
        };
    String body =
        switch (operation) {
          case "POST /graphql" -> body(any(query(), mutation()));
          case "POST /ccip" -> "{'sender':'0x0','data':'" + ccip() + "'}";
          case "POST /collections/{name}" -> "{'name':" + name() + ",'scores':[1,null]}";
          case "PATCH /collections/{name}" ->
              "{'filter':" + jsonFilter() + ",'updater':'{\\'age\\':1}'}";
          case "DELETE /collections/{name}" -> "{'filter':{'salary':{'_eq':1}}}";
          case "PATCH /collections/{name}/{docID}" ->
              any("{'age':2}", "{'salary':" + salary() + "}");
          case "POST /collections/{name}/indexes" -> "{'Unique':true,'Fields':[{'Name':'salary'}]}";
          case "POST /schema" ->
              "extend type Employee "
                  + any(
                      "@key(fields:['salary'])", "@index(unique:true,includes:[{field:'review'}])");
          case "POST /ingest/client" ->
              "{'client':'c','batch':%d,'operations':[{'op':'update','collection':'Employee','docID':'%s','document':{'salary':%s},'expected':{'salary':%s}}]}"
                  .formatted(number, docId(), salary(), salary());
          case "POST /ingest" ->
              "{'position':{'sink':'s%d','clusterId':'','topic':'t','topicId':'','partition':0},'operations':[{'op':'update','collection':'Employee','offset':0,'docID':'%s','document':{'salary':%s}}]}"
                  .formatted(number, docId(), salary());
          default -> "";
        };
    return new Call(method, path + parameters, body);
  }
}
