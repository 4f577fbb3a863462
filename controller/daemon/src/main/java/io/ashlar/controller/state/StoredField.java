package io.ashlar.controller.state;

import io.ashlar.model.FeatureLevel;
import io.ashlar.model.StoredAs;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A field of a stored record, as declared by {@link StoredAs}.
 *
 * @param type of the value, or of its elements if it is a list or optional
 */
record StoredField(String name, boolean identity, int since, Class<?> type, Method accessor) {
  private static final ClassValue<List<StoredField>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<StoredField> computeValue(Class<?> type) {
          return type.isRecord()
              ? Arrays.stream(type.getRecordComponents()).map(StoredField::describe).toList()
              : List.of();
        }
      };

  /** Empty for types that are not records. */
  static List<StoredField> of(Class<?> type) {
    return FIELDS.get(type);
  }

  private static StoredField describe(RecordComponent component) {
    Class<?> type =
        component.getGenericType() instanceof ParameterizedType generic
                && generic.getActualTypeArguments()[0] instanceof Class<?> element
            ? element
            : component.getType();
    Method accessor = component.getAccessor();
    accessor.setAccessible(true);
    StoredAs stored = component.getAnnotation(StoredAs.class);
    return stored == null
        ? new StoredField(component.getName(), false, FeatureLevel.MINIMUM, type, accessor)
        : new StoredField(stored.value(), stored.identity(), stored.since(), type, accessor);
  }

  /** Visits every field of a record and of the records nested in it, with its value. */
  static void walk(Object value, BiConsumer<StoredField, Object> visitor) {
    switch (value) {
      case Optional<?> optional -> optional.ifPresent(inner -> walk(inner, visitor));
      case List<?> list -> list.forEach(inner -> walk(inner, visitor));
      case Record record -> {
        for (StoredField field : of(record.getClass())) {
          Object inner = field.valueIn(record);
          visitor.accept(field, inner);
          walk(inner, visitor);
        }
      }
      case null, default -> {}
    }
  }

  private Object valueIn(Record record) {
    try {
      return accessor.invoke(record);
    } catch (ReflectiveOperationException failed) {
      throw new IllegalStateException("cannot read " + accessor, failed);
    }
  }
}
