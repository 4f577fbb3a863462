package io.ashlar.cli.command.volume;

import io.ashlar.model.VolumeParameter;
import io.ashlar.model.VolumeParameter.Support;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;

/** Appends the parameter table to the help of the commands that take parameters. */
public final class ParameterHelp {
  private ParameterHelp() {}

  public static void addTo(CommandLine command) {
    if (command.getCommand() instanceof VolumeCreate) {
      list(command, VolumeParameter.with(Support.MUTABLE, Support.IMMUTABLE));
    } else if (command.getCommand() instanceof VolumeSet) {
      list(command, VolumeParameter.with(Support.MUTABLE));
    }
  }

  private static void list(CommandLine command, List<VolumeParameter> parameters) {
    command
        .getHelpSectionMap()
        .put(
            CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER,
            help -> {
              Map<String, String> rows = new TreeMap<>();
              parameters.forEach(it -> rows.put(it.text(), describe(it).replace("%", "%%")));
              return help.createHeading("%nParameters:%n") + help.createTextTable(rows);
            });
  }

  private static String describe(VolumeParameter parameter) {
    String text = "%s Takes %s.".formatted(parameter.description(), parameter.type().expected());
    return parameter.defaultValue().isEmpty()
        ? text
        : text + " Default: " + parameter.defaultValue();
  }
}
