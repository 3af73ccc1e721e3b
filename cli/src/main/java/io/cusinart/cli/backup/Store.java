package io.cusinart.cli.backup;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The stores of a backup, in the order in which they are copied and restored. */
enum Store {
  ENTITIES("stored-entities"),
  KVS("kvs"),
  LOG("log");

  private final String adminService;

  Store(String adminService) {
    this.adminService = adminService;
  }

  /** Returns the name under which a node takes its commands. */
  String adminService() {
    return adminService;
  }

  /** Returns the name that {@code --service} and the header of its backup file have. */
  @JsonValue
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
