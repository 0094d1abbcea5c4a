package io.defradb.fleet.description;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilterImplicationTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'a':{'_eq':1}}                             | {}
          {'a':{'_eq':1}}                             | {'a':{'_in':[1,2]}}
          {'a':{'_eq':1}}                             | {'_or':[{'a':{'_eq':1}},{'b':{'_eq':2}}]}
          {'_and':[{'a':{'_eq':1}},{'b':{'_eq':2}}]}  | {'b':{'_eq':2}}
          {'_or':[{'a':{'_eq':1}},{'a':{'_eq':2}}]}   | {'a':{'_in':[1,2,3]}}
          {'a':{'_gt':5}}                             | {'a':{'_ge':5}}
          {'a':{'_le':5,'_gt':0}}                     | {'a':{'_lt':6}}
          """)
  void givenAWiderFilter_thenOnlyTheNarrowOneImpliesIt(String narrow, String wide) {
    assertThat(FilterImplication.holds(narrow.replace('\'', '"'), wide.replace('\'', '"')))
        .isTrue();
    assertThat(FilterImplication.holds(wide.replace('\'', '"'), narrow.replace('\'', '"')))
        .isFalse();
  }
}
