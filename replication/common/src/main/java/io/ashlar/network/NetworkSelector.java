package io.ashlar.network;

import static io.ashlar.model.Invariants.require;

import io.netty.handler.ipfilter.IpFilterRule;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names a network by CIDR ranges or interface names, separated by commas. The first that matches a
 * local address applies, so one text serves machines that differ. Immutable.
 */
public final class NetworkSelector {
  private static final Pattern DEVICE = Pattern.compile("(?![0-9.]*$)[\\w.*-]{1,15}");
  private static final Pattern RANGE =
      Pattern.compile(
          "((?:(?:0|[1-9][0-9]{0,2})\\.){3}(?:0|[1-9][0-9]{0,2})|[\\p{XDigit}:]*:[\\p{XDigit}:]*)(?:/([0-9]{1,3}))?");

  private final String text;
  private final List<Predicate<LocalAddress>> terms;

  private NetworkSelector(String text, List<Predicate<LocalAddress>> terms) {
    this.text = text;
    this.terms = terms;
  }

  /**
   * Empty for a blank text.
   *
   * @throws IllegalArgumentException naming the term that is invalid
   */
  public static Optional<NetworkSelector> parse(String text) {
    if (text.isBlank()) {
      return Optional.empty();
    }
    List<String> terms = Stream.of(text.split(",", -1)).map(String::strip).toList();
    return Optional.of(
        new NetworkSelector(
            String.join(",", terms), terms.stream().map(NetworkSelector::term).toList()));
  }

  private static Predicate<LocalAddress> term(String term) {
    Matcher range = RANGE.matcher(term);
    if (range.matches()) {
      return range(term, range.group(1), Optional.ofNullable(range.group(2)));
    }
    require(
        DEVICE.matcher(term).matches(),
        "storage network '%s': want a CIDR range such as 10.20.0.0/24 or fd00:20::/64, or an"
            + " interface such as eth1 or ens*",
        term);
    Pattern name = Pattern.compile(term.replace(".", "\\.").replace("*", ".*"));
    return local -> name.matcher(local.device()).matches();
  }

  private static Predicate<LocalAddress> range(String term, String base, Optional<String> prefix) {
    InetAddress network;
    try {
      network = InetAddress.ofLiteral(base);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "storage network '%s': %s is not an IP address".formatted(term, base), invalid);
    }
    int bits = network.getAddress().length * Byte.SIZE;
    int length = prefix.map(Integer::parseInt).orElse(bits);
    require(length <= bits, "storage network '%s': the prefix length is at most %s", term, bits);
    IpFilterRule rule = new IpSubnetFilterRule(network, length, IpFilterRuleType.ACCEPT);
    return local -> rule.matches(new InetSocketAddress(local.address(), 0));
  }

  /**
   * The matches of the first term that has any, best first.
   *
   * @param preferIpv6 decides on a dual-stack interface
   */
  public List<LocalAddress> matches(List<LocalAddress> addresses, boolean preferIpv6) {
    Comparator<LocalAddress> bestFirst =
        Comparator.comparing((LocalAddress it) -> it.address().isLoopbackAddress())
            .thenComparing(it -> it.address().isLinkLocalAddress())
            .thenComparing(it -> it.host().contains(":") != preferIpv6)
            .thenComparing(it -> !it.stable())
            .thenComparing(it -> it.address().getAddress(), Arrays::compareUnsigned);
    return terms.stream()
        .map(term -> addresses.stream().filter(term).sorted(bestFirst).toList())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  @Override
  public String toString() {
    return text;
  }
}
