package io.ashlar.node.gateway;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The line with which a client's gateway opens a connection to the server's. */
record Hello(String volume, long generation, String node) {
  /** The server's response, after which both sides relay. It refuses by closing. */
  static final String ACCEPTED = "ok";

  private static final String PROTOCOL = "ashlar-nfs/1";
  private static final Pattern LINE = Pattern.compile(PROTOCOL + " (\\S+) ([0-9]{1,18}) (\\S+)");

  static Optional<Hello> parse(String line) {
    return Optional.of(LINE.matcher(line))
        .filter(Matcher::matches)
        .map(it -> new Hello(it.group(1), Long.parseLong(it.group(2)), it.group(3)));
  }

  String line() {
    return PROTOCOL + " " + volume + " " + generation + " " + node;
  }
}
