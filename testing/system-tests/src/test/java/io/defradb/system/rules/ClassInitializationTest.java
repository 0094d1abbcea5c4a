package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The JVM locks a class while it initializes the class. If the initializations of two classes need
 * each other, and two threads begin them at the same moment, both threads wait forever.
 */
@Tag("slow")
class ClassInitializationTest {
  private final Map<JavaClass, List<JavaClass>> needed = new HashMap<>();

  @Test
  void givenTheProduct_whenThreadsInitializeItsClasses_thenNoClassWaitsForItself() {
    assertThat(cycles(ProductClasses.all())).isEmpty();
  }

  @Test
  void givenAConstantOfASubtype_whenTheInterfaceHasADefaultMethod_thenTheCycleIsFound() {
    assertThat(cycles(new ClassFileImporter().importClasses(Shape.class, Shape.Dot.class)))
        .hasSize(2);
  }

  @SuppressWarnings("ClassInitializationDeadlock")
  interface Shape {
    Shape DOT = new Dot();

    record Dot() implements Shape {}

    default boolean isDot() {
      return equals(DOT);
    }
  }

  /** Returns the classes in cycles that threads can enter at more than one class. */
  private List<String> cycles(JavaClasses classes) {
    return classes.stream()
        .filter(ClassInitializationTest::canBeFirst)
        .flatMap(type ->
            reachable(type, this::needed).stream()
                .filter(other -> !other.equals(type) && canBeFirst(other))
                .filter(other -> reachable(other, this::needed).contains(type))
                .map(other -> type.getName() + " waits for " + other.getName()))
        .sorted()
        .toList();
  }

  /** A private or anonymous class is used only after its enclosing class. */
  private static boolean canBeFirst(JavaClass type) {
    return !type.isAnonymousClass() && !type.getModifiers().contains(JavaModifier.PRIVATE);
  }

  /** Returns the classes that the initialization of a class initializes itself. */
  private List<JavaClass> needed(JavaClass type) {
    return needed.computeIfAbsent(
        type,
        any ->
            Stream.concat(supertypes(type), usedByInitializer(type))
                .filter(other -> other.getPackageName().startsWith("io.defradb"))
                .distinct()
                .toList());
  }

  private static Stream<JavaClass> supertypes(JavaClass type) {
    return type.isInterface()
        ? Stream.empty()
        : Stream.concat(
            type.getRawSuperclass().stream(),
            type.getAllRawInterfaces().stream().filter(ClassInitializationTest::hasDefaultMethod));
  }

  private static boolean hasDefaultMethod(JavaClass type) {
    return type.getMethods().stream()
        .anyMatch(it -> !isStatic(it) && !it.getModifiers().contains(JavaModifier.ABSTRACT));
  }

  private static Stream<JavaClass> usedByInitializer(JavaClass type) {
    return type.getStaticInitializer().stream()
        .flatMap(initializer -> reachable(initializer, ClassInitializationTest::called).stream())
        .flatMap(ClassInitializationTest::used)
        .filter(member -> isStatic(member) || member instanceof JavaConstructor)
        .map(JavaMember::getOwner);
  }

  private static List<JavaCodeUnit> called(JavaCodeUnit caller) {
    return used(caller)
        .filter(JavaCodeUnit.class::isInstance)
        .map(JavaCodeUnit.class::cast)
        .toList();
  }

  /** Lambdas are left out, because they run later. */
  private static Stream<JavaMember> used(JavaCodeUnit code) {
    return Stream.<JavaAccess<?>>concat(
            code.getCallsFromSelf().stream(), code.getFieldAccesses().stream())
        .filter(access -> !access.isDeclaredInLambda())
        .filter(access -> access.getTargetOwner().getPackageName().startsWith("io.defradb"))
        .flatMap(access -> access.getTarget().resolveMember().stream());
  }

  private static boolean isStatic(JavaMember member) {
    return member.getModifiers().contains(JavaModifier.STATIC);
  }

  private static <T> Set<T> reachable(T start, Function<T, Collection<T>> next) {
    Set<T> found = new HashSet<>(Set.of(start));
    for (Queue<T> open = new ArrayDeque<>(found); !open.isEmpty(); ) {
      next.apply(open.remove()).stream().filter(found::add).forEach(open::add);
    }
    return found;
  }
}
