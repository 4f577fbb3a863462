package io.ashlar.sanity.compat;

import io.ashlar.model.internal.Internal;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the public Java API by erased signature, which is what compiled callers link against. */
final class JavaApiFacts {
  /** A product type in or below a package named "internal". */
  private static final Pattern INTERNAL = Pattern.compile("\\bio\\.ashlar\\.(\\w+\\.)*internal\\.");

  private JavaApiFacts() {}

  /** Omits generated protobuf classes, which {@link ProtocolFacts} checks by their descriptors. */
  static Set<String> of(ProductClasses product) throws IOException, ClassNotFoundException {
    return of(product.exceptProtobuf());
  }

  /** Omits internal types, and the members and supertypes that name one: they may change. */
  static Set<String> of(List<Class<?>> types) {
    return types.stream()
        .filter(JavaApiFacts::isPublic)
        .flatMap(type -> describe(type).stream().map(fact -> type.getName() + " " + fact))
        .filter(fact -> !INTERNAL.matcher(fact).find())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The types that only the current facts describe. */
  static Set<String> newTypes(Set<String> released, Set<String> current) {
    Set<String> added = types(current);
    added.removeAll(types(released));
    return added;
  }

  private static Set<String> types(Set<String> facts) {
    return facts.stream()
        .map(fact -> fact.substring(0, fact.indexOf(' ')))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Includes inherited members, so that moving one to a supertype is not a removal. */
  static Set<String> describe(Class<?> type) {
    Set<String> facts = new TreeSet<>();
    facts.add(type.isInterface() ? "interface" : "class");
    if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
      facts.add("extensible");
    }
    supertypes(type)
        .filter(JavaApiFacts::isPublic)
        .forEach(parent -> facts.add("extends " + parent.getName()));
    for (Constructor<?> constructor : type.getConstructors()) {
      facts.add("new" + parameters(constructor));
    }
    for (Method method : type.getMethods()) {
      if (!isObjectMethod(method) && isSupported(method)) {
        facts.add(
            member(
                method.getModifiers(),
                method.getName() + parameters(method),
                method.getReturnType()));
      }
    }
    for (Field field : type.getFields()) {
      if (isSupported(field)) {
        facts.add(member(field.getModifiers(), field.getName(), field.getType()));
      }
    }
    return facts;
  }

  private static String member(int modifiers, String name, Class<?> type) {
    return (Modifier.isStatic(modifiers) ? "static " : "") + name + ": " + type.getTypeName();
  }

  private static String parameters(Executable executable) {
    return Stream.of(executable.getParameterTypes())
        .map(Class::getTypeName)
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    return Stream.<Class<?>>concat(
            Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .filter(parent -> parent != Object.class)
        .flatMap(
            parent ->
                Stream.concat(
                    Stream.of(parent), isOurs(parent) ? supertypes(parent) : Stream.empty()));
  }

  private static boolean isObjectMethod(Method method) {
    return Set.of("toString()", "hashCode()", "equals(java.lang.Object)")
        .contains(method.getName() + parameters(method));
  }

  /** By name, because a release's classes have their own class loader. */
  private static <M extends Member & AnnotatedElement> boolean isSupported(M member) {
    return isOurs(member.getDeclaringClass())
        && Stream.of(member.getAnnotations())
            .noneMatch(it -> it.annotationType().getName().equals(Internal.class.getName()));
  }

  private static boolean isOurs(Class<?> type) {
    return type.getName().startsWith("io.ashlar.");
  }

  private static boolean isPublic(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
  }
}
