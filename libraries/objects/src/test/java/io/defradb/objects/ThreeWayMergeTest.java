package io.defradb.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.objects.merge.ThreeWayMerge;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreeWayMergeTest {
  private static Value json(String text) {
    return ValueConverter.EXACT.field(
        "f",
        FieldKind.JSON,
        JsonText.parse(
            text.replaceAll("(?!null)\\b[a-z]+", "\"$0\"").getBytes(StandardCharsets.UTF_8)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
[a]          | [a,b]        | [c,a,d]      | [c,a,b,d]       | true
[a,b]        | [b]          | [a,b,c]      | [b,c]           | true
[a]          | [a,b]        | [a,b,c]      | [a,b,c]         | true
[a,b]        | [a,b,c]      | [b,a]        | [b,a,c]         | true
null         | [a]          | [b]          | [a,b]           | true
[1,2]        | [3,4]        | [5,6]        | [3,4]           | false
{a:1,b:1}    | {a:2,b:1}    | {a:1,c:1}    | {a:2,c:1}       | true
[e,e,e]      | [x,e,e]      | [e,e,o]      | [x,e,e]         | false
          {type:a,n:5} | {type:b,n:5} | {type:a,n:9} | {type:b,n:5}    | false
          {a:1,b:1}    | {a:2,b:1}    | {a:3,b:2}    | {a:2,b:2}       | false
[{id:1}]     | [{id:1,a:1}] | [{id:1,b:1}] | [{id:1,a:1,b:1}] | true
[{k:1}]      | [{k:1,a:2}]  | [{k:1,b:2}]  | [{k:1,a:2,b:2}]     | true
[{id:1}]     | []           | [{id:1,b:1}] | []              | false
""")
  void givenTwoChanges_whenMerged_thenTheResultHasBothOrTheLossIsKnown(
      String ancestor, String winner, String loser, String expected, boolean isComplete) {
    Value merged = new ThreeWayMerge().of(json(ancestor), json(winner), json(loser));

    assertThat(merged).isEqualTo(json(expected));
    assertThat(ThreeWayMerge.includes(json(ancestor), merged, json(loser))).isEqualTo(isComplete);
  }
}
