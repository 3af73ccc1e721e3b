package io.cusinart.core.code;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.concurrent.Callable;

/**
 * Deregisters the JDBC drivers of the loader that has defined this class. {@link DriverManager}
 * shows a driver only to callers from that loader, so each build gets a copy of this class.
 */
public final class DriverDeregistration implements Callable<Boolean> {

  /** Called by reflection. */
  public DriverDeregistration() {}

  @Override
  public Boolean call() throws SQLException {
    // Listing the drivers may itself initialize and register some.
    var _ = DriverManager.getDrivers();
    for (Driver driver : Collections.list(DriverManager.getDrivers())) {
      if (getClass().getClassLoader().equals(driver.getClass().getClassLoader())) {
        DriverManager.deregisterDriver(driver);
      }
    }
    return true;
  }
}
