package io.ashlar.sanity.tour;

import io.ashlar.sanity.checks.ProductFeature;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The feature that a method of the tour uses. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Visits {
  ProductFeature value();
}
