package io.ashlar.cli.view;

import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.Document;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** How results are printed; the names are the values of {@code --output}. */
public enum Format {
  table,
  wide,
  json,
  yaml,
  name;

  public boolean isText() {
    return this == table || this == wide;
  }

  /** JSON and YAML show the object as the controller sent it. Ends with a newline. */
  public String render(ApiObject object, Supplier<String> text) {
    return switch (this) {
      case table, wide -> text.get();
      case name -> {
        List<String> names = Document.of(object).names();
        yield names.isEmpty()
            ? text.get()
            : names.stream().map(it -> Terminal.printable(it) + "\n").collect(Collectors.joining());
      }
      case json -> Document.of(object).toJson();
      case yaml -> Document.of(object).toYaml();
    };
  }
}
