package io.defradb.db.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoleChecksTest {
  /** An inherited default method would neither check the roles nor reach the store. */
  @ParameterizedTest
  @ValueSource(classes = {RoleCheckedReader.class, RoleCheckedWriter.class})
  void givenAWrapperThatChecksRoles_thenItImplementsEveryMethodItself(Class<?> wrapper) {
    assertThat(wrapper.getMethods()).filteredOn(Method::isDefault).isEmpty();
  }
}
