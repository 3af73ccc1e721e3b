package io.cusinart.core.settings;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Normalizes host names and addresses, so that equal hosts have equal texts: names in lower case
 * without a trailing dot, IPv4 addresses with four numbers, IPv6 addresses as in RFC 5952 and in
 * brackets. Does not look up names. Stateless.
 */
public final class HostName {

  private static final Pattern SURROUNDING_SPACE =
      Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$");
  private static final int GROUPS = 8;

  private HostName() {}

  /** Returns the normal form of a name or address; other text is only trimmed and lowercased. */
  public static String normalize(String host) {
    String bare = strip(host);
    String inside =
        bare.startsWith("[") && bare.endsWith("]") ? bare.substring(1, bare.length() - 1) : bare;
    try {
      return format(InetAddress.ofLiteral(inside));
    } catch (IllegalArgumentException name) {
      String lower = bare.toLowerCase(Locale.ROOT);
      return lower.length() > 1 && lower.endsWith(".")
          ? lower.substring(0, lower.length() - 1)
          : lower;
    }
  }

  /**
   * Removes leading and trailing spaces of all kinds and invisible characters, which are often
   * pasted along.
   */
  static String strip(String text) {
    return SURROUNDING_SPACE.matcher(text).replaceAll("");
  }

  /** Returns whether the text is an IPv6 address without brackets. */
  static boolean isBareIpv6(String text) {
    if (text.indexOf(':') == text.lastIndexOf(':') || text.startsWith("[")) {
      return false;
    }
    try {
      InetAddress _ = InetAddress.ofLiteral(text);
      return true;
    } catch (IllegalArgumentException none) {
      return false;
    }
  }

  private static String format(InetAddress address) {
    if (!(address instanceof Inet6Address)) {
      return address.getHostAddress();
    }
    String text = address.getHostAddress();
    int scope = text.indexOf('%');
    String zone = scope < 0 ? "" : text.substring(scope);
    return "[" + shorten(groups(address.getAddress())) + zone + "]";
  }

  private static List<String> groups(byte[] address) {
    var groups = new ArrayList<String>();
    for (int i = 0; i < GROUPS; i++) {
      int group = ((address[2 * i] & 0xFF) << Byte.SIZE) | (address[2 * i + 1] & 0xFF);
      groups.add(Integer.toHexString(group));
    }
    return groups;
  }

  /** Joins the groups, with the first longest run of two or more zeros replaced by {@code ::}. */
  private static String shorten(List<String> groups) {
    int from = 0;
    int longest = 1;
    for (int i = 0; i < GROUPS; i++) {
      int length = 0;
      while (i + length < GROUPS && groups.get(i + length).equals("0")) {
        length++;
      }
      if (length > longest) {
        from = i;
        longest = length;
      }
    }
    return longest == 1
        ? String.join(":", groups)
        : String.join(":", groups.subList(0, from))
            + "::"
            + String.join(":", groups.subList(from + longest, GROUPS));
  }
}
