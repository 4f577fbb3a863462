package io.ashlar.model;

import static io.ashlar.model.Invariants.require;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes such as {@code 4096}, {@code 64M} or {@code 1.5 GiB}. Units are powers of 1024. */
public final class ByteSizes {
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?) ?([KMGTP]?)I?B?");
  private static final String INVALID = "Invalid size '%s'. Examples: 500Mi, 10GiB, 1.5T.";

  private ByteSizes() {}

  /** Rounds up to whole bytes. */
  public static long parse(String text) {
    Matcher matcher = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
    require(matcher.matches(), INVALID, text);
    int power = matcher.group(2).isEmpty() ? 0 : 1 + "KMGTP".indexOf(matcher.group(2));
    BigDecimal number = new BigDecimal(matcher.group(1));
    require(power > 0 || number.scale() == 0, INVALID, text);
    BigInteger bytes =
        number
            .multiply(BigDecimal.valueOf(1L << (10 * power)))
            .setScale(0, RoundingMode.CEILING)
            .toBigInteger();
    require(bytes.bitLength() < Long.SIZE, "'%s' is too large", text);
    return bytes.longValue();
  }
}
