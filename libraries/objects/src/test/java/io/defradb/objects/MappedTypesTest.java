package io.defradb.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.TypeText;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the type that a class gets, and how a stored type is extended for it. */
class MappedTypesTest {
  record Address(String town) {}

  record Kinds(
      @Id String id,
      boolean flag,
      long whole,
      float small,
      double large,
      byte[] bytes,
      Instant time,
      LocalDate day,
      BigDecimal price,
      Optional<String> note,
      List<String> tags,
      Address address,
      @Counter int visits,
      @Indexed(unique = true) String email) {}

  @CollectionName("Item")
  record First(@Id String code, String name) {}

  @CollectionName("Item")
  record Reordered(String name, @Id String code) {}

  @CollectionName("Item")
  record Extended(@Id String code, @Indexed String name, @JsonProperty("kg") int weight) {}

  @CollectionName("Item")
  record Retyped(@Id String code, long name) {}

  record Empty() {}

  record Reserved(int generation) {}

  record TextCounter(@Counter String visits) {}

  record HiddenId(@Id @JsonIgnore String id, String name) {}

  @CollectionName("two words")
  record Misnamed(String name) {}

  private final RecordingStore store = new RecordingStore(First.class);

  @Test
  void givenPropertiesOfEveryKind_whenTheTypeIsWritten_thenEachHasItsField() {
    assertThat(TypeText.type(ClassMapping.of(Kinds.class)))
        .isEqualTo(
            """
            type Kinds @key(fields: ["id"]) { address: JSON bytes: Blob day: String \
            email: String @index(unique: true) flag: Boolean id: String large: Float64 note: String \
            price: String @decimal small: Float32 tags: [String] time: DateTime \
            visits: Int @crdt(type: pncounter) whole: Int generation: Int }\
            """);
  }

  @Test
  void givenPropertiesInAnotherOrder_whenTheTypeIsWritten_thenItIsEqual() {
    assertThat(store.open(Reordered.class).sdl()).isEqualTo(store.open(First.class).sdl());
  }

  @Test
  void givenANewClassWithoutId_whenItIsOpened_thenItsTypeHasAGeneratedField() {
    store.open(Address.class);

    assertThat(store.schemaChanges)
        .containsExactly("type Address { town: String generatedId: String @generated }");
  }

  @Test
  void givenATypeThatFits_whenItIsOpened_thenTheSchemaIsOnlyRead() {
    store.open(First.class);

    assertThat(store.schemaChanges).isEmpty();
  }

  @Test
  void givenANewPropertyAndIndex_whenTheClassIsOpened_thenOnlyTheyAreAdded() {
    store.open(Extended.class);

    assertThat(store.schemaChanges)
        .containsExactly("index name", "extend type Item @key(fields: [\"code\"]) { kg: Int }");
  }

  @Test
  void givenAPropertyOfAnotherKind_whenTheClassIsOpened_thenItIsRejectedWithoutAChange() {
    assertThatThrownBy(() -> store.open(Retyped.class))
        .hasMessageContaining("does not fit its field");
    assertThat(store.schemaChanges).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      classes = {Empty.class, Reserved.class, TextCounter.class, HiddenId.class, Misnamed.class})
  void givenAClassThatCannotBeReadBack_whenItIsMapped_thenItIsRejected(Class<?> type) {
    assertThatThrownBy(() -> ClassMapping.of(type))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_SCHEMA));
  }
}
