package io.ashlar.controller.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.StoredAs;
import java.util.Optional;

/** Teaches Jackson {@link StoredAs}, so that the model does not depend on Jackson. */
final class StoredNames extends JacksonAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  @Override
  public PropertyName findNameForSerialization(Annotated member) {
    return pinned(member).orElseGet(() -> super.findNameForSerialization(member));
  }

  @Override
  public PropertyName findNameForDeserialization(Annotated member) {
    return pinned(member).orElseGet(() -> super.findNameForDeserialization(member));
  }

  @Override
  public JsonInclude.Value findPropertyInclusion(Annotated member) {
    StoredAs stored = member.getAnnotation(StoredAs.class);
    JsonInclude.Value usual = super.findPropertyInclusion(member);
    return stored != null && (stored.omitEmpty() || stored.since() > FeatureLevel.MINIMUM)
        ? usual.withValueInclusion(JsonInclude.Include.NON_EMPTY)
        : usual;
  }

  private static Optional<PropertyName> pinned(Annotated member) {
    return Optional.ofNullable(member.getAnnotation(StoredAs.class))
        .map(stored -> PropertyName.construct(stored.value()));
  }
}
