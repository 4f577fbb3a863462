package io.ashlar.sanity.compat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the public Java API by erased signature, which is what compiled callers link against. */
final class JavaApiFacts {
  /** Generated protobuf classes are checked by their descriptors instead. */
  private static final String NOT_GENERATED = "io\\.ashlar\\.(?!\\w+\\.v1\\.).*";

  private JavaApiFacts() {}

  static Set<String> of(ProductClasses product) throws IOException, ClassNotFoundException {
    Set<String> facts = new TreeSet<>();
    for (Class<?> type : product.matching(NOT_GENERATED)) {
      if (isPublic(type)) {
        describe(type).forEach(fact -> facts.add(type.getName() + " " + fact));
      }
    }
    return facts;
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
      if (!isObjectMethod(method) && isOurs(method.getDeclaringClass())) {
        facts.add(
            member(
                method.getModifiers(),
                method.getName() + parameters(method),
                method.getReturnType()));
      }
    }
    for (Field field : type.getFields()) {
      if (isOurs(field.getDeclaringClass())) {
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

  private static boolean isOurs(Class<?> type) {
    return type.getName().startsWith("io.ashlar.");
  }

  private static boolean isPublic(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
  }
}
