package shop;

/** Thrown for an invoice that does not exist. */
class NoSuchInvoiceException extends RuntimeException {

  NoSuchInvoiceException(long id) {
    super("there is no invoice " + id);
  }
}
