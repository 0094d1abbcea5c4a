package io.defradb.node.files;

import static io.defradb.node.files.FileCommands.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as spreadsheets save them give the right values, or an error that names a flag. */
@Tag("slow")
class SpreadsheetImportTest {
  private static final String FIELDS = "name: String price: Float day: DateTime";
  private static final String PLAIN = "name,price,day\nZoë,1234.5,2024-01-31\nBob,-2,2024-02-01\n";
  private static final List<String> DOCUMENTS =
      List.of(
          "{'day':'2024-01-31T00:00:00Z','name':'Zoë','price':1234.5}",
          "{'day':'2024-02-01T00:00:00Z','name':'Bob','price':-2}");

  private static FileCommands files;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    files = new FileCommands(folder);
  }

  @AfterAll
  static void stop() {
    files.close();
  }

  static Stream<String> spellings() {
    return Stream.of(
        PLAIN.replace("\n", "\r\n"),
        PLAIN.replace("\n", "\r"),
        PLAIN.replace(",", "\t"),
        PLAIN.replace("\n", ",,\n") + ",,,,\n\n  \n",
        PLAIN.replaceAll("[^,\n]+", "\"$0\"") + "\"\",\"\",\"\"\n",
        "\ufeffsep=|\n" + PLAIN.replace(",", "|"),
        "Prices,,\n,,\n" + PLAIN,
        "Prices, in euros\n\nname;price;day\nZoë;1.234,5;31.01.2024\nBob;-2;01.02.2024\n",
        "name;price;day\nZoë;1\u00a0234,5;31 Jan 2024\nBob;\u22122;February 1, 2024\n",
        "name,price,day\nZoë,\"1,234.5\",1/31/2024 12:00 AM\nBob,-2,2/1/2024\n",
        "name;price;day\nZoë;\" 1.234,5 \";\" 01/31/2024\"\nBob;-2\u00a0;\" 02/01/2024\"\n",
        "name,price,day\nZoë,1.2345E+03,2024/01/31\nBob,(2),2024-02-01 00:00:00+0000\n");
  }

  @ParameterizedTest
  @MethodSource("spellings")
  void givenAnotherSpelling_thenAnExistingAndANewCollectionGetTheSameValues(String file)
      throws IOException {
    for (String name : List.of(files.add(FIELDS), files.newName())) {
      files.load(name, file, "--create").ok();
      assertThat(files.documents(name, "name price day")).isEqualTo(DOCUMENTS);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "X-UTF-32LE-BOM"})
  void givenUnicode_thenItsEncodingIsRecognized(String encoding) throws IOException {
    String name = files.add(FIELDS);
    files.load(name, PLAIN.getBytes(Charset.forName(encoding)), "").ok();
    assertThat(files.documents(name, "name price day")).isEqualTo(DOCUMENTS);
  }

  static Stream<Arguments> questions() {
    String dates = "name,price,day\nZoë,1234.5,%s\nBob,-2,%s\n";
    return Stream.of(
        arguments(PLAIN + "Total,1232.5,\n", "line 4 looks like a row of totals", "--skip-last 1"),
        arguments(PLAIN + "Total (2 items),$5,\n", "line 4 looks like", "--skip-last 1"),
        arguments(PLAIN + ",1232.5,\n", "line 4 looks like", "--skip-last 1"),
        arguments(PLAIN + "Sum,1232.5,\n\nSource: us,,\n", "--skip-last 2 skips", "--skip-last 2"),
        arguments(PLAIN.substring(15), "instead of a name", "--columns name,price,day"),
        arguments("by,Ann,today\n" + PLAIN, "could be line 1 or line 2", "--skip 1"),
        arguments(PLAIN.replace("price", "cost"), "no field for \"cost\"", "--rename cost=price"),
        arguments(
            dates.formatted("31/01/24", "01/02/24"),
            "year has two digits",
            "--dates dmy --first-year 1950"));
  }

  @ParameterizedTest
  @MethodSource("questions")
  void givenAnOpenQuestion_thenNothingIsStoredUntilAFlagAnswersIt(
      String file, String cause, String flags) throws IOException {
    String name = files.add(FIELDS);
    assertThat(files.load(name, file, "").error()).contains(cause, flags.split(" ")[0]);
    assertThat(files.documents(name, "name")).isEmpty();
    files.load(name, file, flags).ok();
    assertThat(files.documents(name, "name price day")).isEqualTo(DOCUMENTS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Float    | 1.234      | 2,5        | --decimal , | 1234
          Float    | 1,234      | 2.5        | --decimal . | 1234
          Float    | " 1,234 "  | " 2,5 "    | --decimal , | 1.234
          DateTime | 01/02/2024 | 13/02/2024 | --dates dmy | 2024-02-01T00:00:00Z
          DateTime | 01/02/2024 | 02/13/2024 | --dates mdy | 2024-01-02T00:00:00Z
          """)
  void givenAmbiguousValues_thenTheLastRowOrAFlagDecides(
      String type, String ambiguous, String evidence, String flag, String value)
      throws IOException {
    String name = files.add("n: Int v: " + type);
    String file = "n;v\n0;" + ambiguous + "\n" + "\n".repeat(300_000);
    assertThat(files.load(name, file, "").error()).contains("in line 2", flag);
    files.load(name, file + "1;" + evidence + "\n", "").ok();
    assertThat(files.documents(name, "n v").get(0).replace("'", ""))
        .isEqualTo("{n:0,v:" + value + "}");
    assertThat(FileCommands.counts(files.load(name, file, flag).ok())).containsExactly(1, 0, 1, 0);
  }

  @Test
  void givenValuesThatContradictEachOther_thenBothAreNamed() {
    String name = files.add(FIELDS);
    assertThat(files.load(name, "name;price\na;1.5\nb;2,5\n", "").error())
        .contains("\"1.5\" in line 2", "\"2,5\" in line 3", "--decimal");
    assertThat(files.load(name, "name,price\na,1.125\nb,\"2,5\"\n", "").error())
        .contains("\"1.125\" in line 2", "--decimal");
    assertThat(files.load(name, "day\n13/01/2024\n01/13/2024\n", "").error())
        .contains("in line 2", "in line 3", "--dates");
  }

  @Test
  void givenThousandsWithPointsBetweenCommas_thenTheyAreNotReadAsFractions() throws IOException {
    for (String name : List.of(files.add("n: Int"), files.add("n: Float"), files.newName())) {
      String file = "n\n1.000\n750\n";
      assertThat(files.load(name, file, "--create").error()).contains("line 2", "--decimal ,");
      files.load(name, file, "--create --decimal ,").ok();
      assertThat(files.documents(name, "n")).containsExactly("{'n':1000}", "{'n':750}");
    }
    String name = files.add("n: Float");
    assertThat(files.load(name, "n\n1.125\n750\n", "").ok().err()).contains("a decimal point");
    assertThat(files.documents(name, "n")).containsExactly("{'n':1.125}", "{'n':750}");
  }

  @Test
  void givenIdsThatASpreadsheetHasRounded_thenTheyAreReported() throws IOException {
    String file = "ean\n40063813\n4.00638E+12\n";
    String name = files.newName();
    assertThat(files.load(name, file, "--create").error()).contains("line 3", "rounded");
    files.load(name, file, "--create --types ean:Float").ok();
    assertThat(files.documents(name, "ean")).contains("{'ean':4006380000000}");
    assertThat(files.load(files.add("ean: String"), file, "").ok().err())
        .contains("Warning", "line 3", "rounded");
  }

  @Test
  void givenFormattedCells_whenInferred_thenTheyAreConvertedOrExplained() throws IOException {
    String file = "paid;share;name;code\nWAHR;5 %;Vero; 7\nFALSCH;12 %;Vero; 8\n";
    String name = files.newName();
    assertThat(files.load(name, file, "--create --verbatim").ok().err())
        .contains("share is a String because of \"5 %\" in line 2");
    assertThat(files.documents(name, "paid share name code"))
        .contains("{'code':' 7','name':'Vero','paid':true,'share':'5 %'}");
  }

  @Test
  void givenQuotesBetweenTabs_thenEmptyCellsAndLineBreaksAreKept() throws IOException {
    String name = files.add("a: String b: String c: String");
    files.load(name, "a\tb\tc\r\n\"x\r\ny\"\t\t\"z\"\r\n\t\t\"w\"\r\n", "").ok();
    assertThat(files.documents(name, "a b c"))
        .containsExactly("{'a':'x\\r\\ny','b':null,'c':'z'}", "{'a':null,'b':null,'c':'w'}");
    assertThat(files.load(name, "a,b,c\n1,2,3\n\"Big\" Joe,5,6\n", "").error())
        .contains("after line 2", "text after a closing quote");
  }

  @Test
  void givenWindows1252OnlyAtTheEnd_thenNothingIsStoredUntilItIsNamed() throws IOException {
    String name = files.add("name: String");
    String rows =
        IntStream.range(0, 1_100)
            .mapToObj(n -> n + "x".repeat(300))
            .collect(Collectors.joining("\n"));
    byte[] file = ("name\n" + rows + "\n5 €\n").getBytes(Charset.forName("windows-1252"));
    assertThat(files.load(name, file, "").error()).contains("line 1102", "--encoding windows-1252");
    assertThat(files.documents(name, "name")).isEmpty();
    files.load(name, file, "--encoding windows-1252").ok();
    assertThat(files.documents(name, "name")).hasSize(1_101).contains("{'name':'5 €'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DateTime | 45322.5               | --dates excel             | 2024-01-31T12:00:00Z
          DateTime | 1706702400123         | --dates unix-ms           | 2024-01-31T12:00:00.123Z
          DateTime | 20240131              | --null NA                 | 2024-01-31T00:00:00Z
          DateTime | 2024-07-01 1:05:09 PM | --time-zone Europe/Berlin | 2024-07-01T13:05:09+02:00
          Boolean  | YES                   | --null NA                 | true
          Int      | NA                    | --null NA                 | null
          Int      | 12,34,567             | --null NA                 | 1234567
          """)
  void givenACell_thenItHasItsValue(String type, String cell, String flags, String value)
      throws IOException {
    String name = files.add("n: Int v: " + type);
    files.load(name, "n;v\n1;" + cell, flags).ok();
    assertThat(files.documents(name, "v").get(0).replace("'", "")).isEqualTo("{v:" + value + "}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DateTime | 45322            | --dates excel
          DateTime | 2024-02-30       | not a day of the calendar
          DateTime | 2024-10-27 02:30 | occurs twice
          Int      | 1.23457E+15      | has lost digits
          Int      | 1.5              | not an integer
          Float    | 12 kg            | not a number
          Float    | 9007199254740993 | would become
          Float    | ($1,234.50)      | currency or percent sign
          Float    | 12,5 %           | currency or percent sign
          DateTime | 3 Mai 2024       | not a date such as
          Boolean  | maybe            | neither true nor false
          Int      | 1;               | is 3 instead of 2
          """)
  void givenACellWithoutAnExactValue_thenItsRowIsRejected(String type, String cell, String reason)
      throws IOException {
    String name = files.add("n: Int v: " + type);
    assertThat(files.load(name, "n;v\n1;" + cell, "--time-zone Europe/Berlin").error())
        .contains("line 2", reason);
    assertThat(files.documents(name, "n")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Subtotal,7,", "North Total,7,", "Total,7,", "Zwischensumme Nord,7,"})
  void givenASubtotalBetweenTheRows_thenItIsRejectedUnlessAFlagImportsIt(String subtotal)
      throws IOException {
    String name = files.add(FIELDS);
    String file = PLAIN.replace("Bob", subtotal + "\nBob");

    assertThat(files.load(name, file, "").error()).contains("line 3", "subtotal", "--skip-last 0");
    assertThat(files.documents(name, "name price day")).isEqualTo(DOCUMENTS);
    files.load(name, file, "--skip-last 0").ok();
    assertThat(files.documents(name, "name")).hasSize(3);
  }

  @Test
  void givenACompleteRowThatIsNamedTotal_thenItIsImported() throws IOException {
    String name = files.add("name: String price: Float");
    files.load(name, "name,price\nTotal,1.7\nShell,1.8\n", "").ok();
    assertThat(files.documents(name, "name")).hasSize(2);
  }

  @Test
  void givenNoCollection_whenInferred_thenNoDigitIsLost() throws IOException {
    String name = files.newName();
    String file =
        """
        zip code,phone,ip,long,price,ratio,count,ok,mixed
        01234,+4917612345,192.168.100.200,12345678901234567890123,62.50,0.125,7,TRUE,1
        10115,+4917654321,172.160.100.200,1,8.75,3,-9007199254740993,false,n/a
        """;
    assertThat(files.load(name, file, "").error()).contains("--create");
    assertThat(files.load(name, file, "--create").error()).contains("mixed has \"n/a\" in line 3");
    assertThat(files.load(name, file, "--create --types mixed:String").ok().err())
        .contains("price: String @decimal", "long: String @decimal", "ratio: Float");
    assertThat(files.documents(name, "zipCode phone ip long price count ok mixed"))
        .containsExactly(
            "{'count':-9007199254740993,'ip':'172.160.100.200','long':'1','mixed':'n/a','ok':false,"
                + "'phone':'+4917654321','price':'8.75','zipCode':'10115'}",
            "{'count':7,'ip':'192.168.100.200','long':'12345678901234567890123','mixed':'1',"
                + "'ok':true,'phone':'+4917612345','price':'62.50','zipCode':'01234'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a,b/1,2/3/4/5              | --delimiter
          name/Smith, Jo/Doe, Jane   | --skip 0 or --skip 1
          a,,,d/w,x,y,z/s,t,u,v      | --skip 0 or --skip 1
          item,weight/,kg/a,1/b,2    | a row of units
          item,item!/a,b             | both fill the field item
          """)
  void givenAnUnclearTable_thenNoCollectionIsCreated(String lines, String cause) {
    String name = files.newName();
    assertThat(files.load(name, lines.replace('/', '\n'), "--create").error()).contains(cause);
    assertThat(files.cli.run("client export -c " + name).error()).contains("no such collection");
  }

  @Test
  void givenAFileThatIsNotATable_thenTheErrorSaysWhatItIs() {
    String name = files.add(FIELDS);
    assertThat(files.load(name, utf8("PK\3\4sheet"), "").error()).contains("workbook");
    assertThat(files.load(name, "", "").error()).contains("is empty");
    assertThat(files.load(name, PLAIN + "\"Eve,1,\n", "").error())
        .contains("after line 3", "not closed", "--quote none");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",a,b/0,x y,1/1,z,2",
        "'','a','b'/'1','x y',1/'2','z',2",
        "'';'a';'b'/'1';'x y';1/'2';'z';2",
        "'a' 'b'/'1' 'x y' 1/'2' 'z' 2",
        "'a'\t'b'/'1'\t'x y'\t1/'2'\t'z'\t2",
        "Unnamed: 0,a,b/0,x y,1/1,z,2"
      })
  void givenAHeaderOfPandasOrR_thenAllRowsAreStored(String lines) throws IOException {
    String file = lines.replace('/', '\n').replace('\'', '"');
    String existing = files.add("a: String b: Int");
    String created = files.newName();
    assertThat(files.load(existing, file, "").error()).contains("has no field for", "--ignore");
    String index = file.startsWith("Unnamed") ? "Unnamed: 0" : "column1";
    files
        .cli
        .run(utf8(file), List.of("client", "import", "-", "-c", existing, "--ignore", index))
        .ok();
    files.load(created, file, "--create").ok();
    for (String name : List.of(existing, created)) {
      assertThat(files.documents(name, "a b"))
          .containsExactly("{'a':'x y','b':1}", "{'a':'z','b':2}");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",,boss/north,tea,Al/south,tea,Bo",
        ",0,1/north,1,2/south,3,4",
        ",n/north,/south,1"
      })
  void givenAnIndexWithNames_thenItsValuesAreKept(String lines) throws IOException {
    String name = files.newName();
    files.load(name, lines.replace('/', '\n'), "--create").ok();
    assertThat(files.documents(name, "column1"))
        .containsExactly("{'column1':'north'}", "{'column1':'south'}");
  }

  @ParameterizedTest
  @CsvSource({
    "Float,+4655501",
    "Float,1.10",
    "Float,1.125",
    "Float,4.00638E+12",
    "Boolean,NO",
    "DateTime,20240102"
  })
  void givenACellWhoseMeaningCouldChange_thenItIsNamedInEveryColumn(String type, String cell) {
    String notes =
        files
            .load(files.add("a: " + type + " b: " + type), "a,b\n" + cell + "," + cell, "")
            .ok()
            .err();
    for (String column : List.of("column a", "column b")) {
      assertThat(notes.lines())
          .anyMatch(it -> it.contains(column) && it.contains(cell + "\" in line 2"));
    }
  }

  @Test
  void givenANotationThatAnotherColumnShows_thenTheGuessIsNamed() {
    assertThat(
            files
                .load(files.newName(), "a;b;c;d\n2,5;1.200;13/01/2024;01/02/2024\n", "--create")
                .ok()
                .err())
        .contains("column b, \"1.200\" in line 2", "column d, \"01/02/2024\" in line 2");
  }

  @Test
  void givenAValueOutOfRange_thenTheReasonIsInPlainWords() {
    assertThat(files.load(files.add("n: Int"), "n\n99999999999999999999\n", "").error())
        .contains("line 2", "is not an integer of 64 bits")
        .doesNotContain("strconv");
  }
}
