package com.example.trips;

/** An ordinary class of an application, whose stored instances may have their tariff in common. */
public final class Ticket {

  private final byte[] tariff;

  /** Creates a ticket that refers to this array. */
  public Ticket(byte[] tariff) {
    this.tariff = tariff;
  }

  /** Returns the number of prices in the tariff. */
  public int countPrices() {
    return tariff.length;
  }
}
