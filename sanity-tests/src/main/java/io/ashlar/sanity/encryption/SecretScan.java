package io.ashlar.sanity.encryption;

import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code SecretScan RECORDS KEY MARKER FILE...}: looks for what nobody may find. RECORDS is the
 * folder of a controller's store, from which it takes the wrapped data keys of all encrypted
 * volumes; KEY is what unwraps them; MARKER is plain text that was written to the volumes. Prints
 * what it has found in each file, and ends with 1 if it has found anything.
 */
public final class SecretScan {
  private static final int CHUNK_BYTES = 4 << 20;

  /** In a volume's record, as JSON. */
  private static final Pattern RECORDED =
      Pattern.compile("\"key\":\\{\"text\":\"([^\"]+)\",\"check\":\"([0-9a-f]{16})\"");

  private SecretScan() {}

  public static void main(String[] arguments) throws IOException {
    Map<String, String> secrets = new LinkedHashMap<>();
    secrets.put("plain text", arguments[2]);
    secrets.put("wrapping key in Base64", arguments[1]);
    secrets.put("wrapping key", text(Base64.getDecoder().decode(arguments[1])));
    addDataKeys(secrets, Path.of(arguments[0]), arguments[1]);
    boolean found = false;
    for (String file : Arrays.copyOfRange(arguments, 3, arguments.length)) {
      Set<String> there = scan(Path.of(file), secrets);
      System.out.println(file + ": " + (there.isEmpty() ? "nothing" : there));
      found |= !there.isEmpty();
    }
    System.exit(found ? 1 : 0);
  }

  /** Bytes as characters of the same numbers: strings are searched fast. */
  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static void addDataKeys(Map<String, String> secrets, Path records, String key)
      throws IOException {
    Keyring keyring = Keyring.of(Map.of("encryption-key", key), Optional.empty());
    Set<String> known = new TreeSet<>();
    try (Stream<Path> files = Files.walk(records)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Matcher recorded = RECORDED.matcher(text(Files.readAllBytes(file)));
        while (recorded.find()) {
          if (known.add(recorded.group(2))) {
            WrappedKey wrapped = new WrappedKey(recorded.group(1), recorded.group(2));
            byte[] secret = keyring.unwrap(wrapped).secret();
            secrets.put("data key " + known.size(), text(secret));
            secrets.put(
                "data key " + known.size() + " in Base64",
                Base64.getEncoder().withoutPadding().encodeToString(secret));
          }
        }
      }
    }
    if (known.isEmpty()) {
      throw new IOException("no data key is recorded in " + records);
    }
  }

  private static Set<String> scan(Path file, Map<String, String> secrets) throws IOException {
    Set<String> found = new TreeSet<>();
    int longest = secrets.values().stream().mapToInt(String::length).max().orElseThrow();
    String before = "";
    try (InputStream in = Files.newInputStream(file)) {
      for (byte[] chunk = in.readNBytes(CHUNK_BYTES);
          chunk.length > 0;
          chunk = in.readNBytes(CHUNK_BYTES)) {
        String text = before + text(chunk);
        secrets.forEach((name, secret) -> {
          if (!found.contains(name) && text.contains(secret)) {
            found.add(name);
          }
        });
        before = text.substring(Math.max(0, text.length() - longest));
      }
    }
    return found;
  }
}
