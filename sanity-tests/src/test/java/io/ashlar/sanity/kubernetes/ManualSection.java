package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The commands that one section of a page prints, in their order. */
final class ManualSection {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  private final String text;
  private final Deque<String> unread = new ArrayDeque<>();
  private final Map<String, String> names = new LinkedHashMap<>();

  ManualSection(Path page, String heading) throws IOException {
    Matcher section =
        Pattern.compile("(?ms)^#+ " + Pattern.quote(heading) + "$(.*?)(?=^## |\\z)")
            .matcher(Files.readString(page));
    assertThat(section.find()).as("%s has the section '%s'", page, heading).isTrue();
    text = section.group(1);
    BLOCK
        .matcher(text)
        .results()
        .flatMap(block -> block.group(1).lines())
        .map(line -> line.replaceFirst(" +# .*", "").strip())
        .filter(line -> !line.isEmpty())
        .forEach(unread::add);
  }

  /** A reader puts the names of their own cluster in place of the page's examples. */
  ManualSection with(String example, String own) {
    assertThat(text).contains(example);
    names.put(example, own);
    return this;
  }

  /** The next command of the code blocks, which must have these words. */
  String next(String words) {
    assertThat(unread.peek()).as("the next command").contains(words);
    return withOwnNames(unread.remove());
  }

  /** A command that stands in a sentence. */
  String inline(String command) {
    assertThat(text).contains("`" + command + "`");
    return withOwnNames(command);
  }

  void assertAllRead() {
    assertThat(unread).as("commands that were not run").isEmpty();
  }

  private String withOwnNames(String command) {
    String result = command;
    for (Map.Entry<String, String> name : names.entrySet()) {
      result = result.replace(name.getKey(), name.getValue());
    }
    return result;
  }
}
