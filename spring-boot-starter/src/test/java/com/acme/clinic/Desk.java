package com.acme.clinic;

import java.io.IOException;
import java.sql.SQLException;
import java.util.NoSuchElementException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.web.server.ResponseStatusException;

/** A bean whose fields could be copied. */
@Service
public class Desk {
  /** Throws an exception of a kind. */
  public static String fail(String kind) throws IOException {
    throw switch (kind) {
      case "status" -> new ResponseStatusException(HttpStatus.GONE);
      case "own" -> new NotInsuredException();
      case "duplicate" -> new DuplicateKeyException("a: b", new SQLException("c"));
      case "argument" -> new NumberFormatException("x");
      case "checked" -> throw new IOException("full");
      default -> new NoSuchElementException();
    };
  }

  /** An exception that inherits fields of Spring's classes. */
  static final class NotInsuredException extends ResponseStatusException {
    private static final long serialVersionUID = 1;

    NotInsuredException() {
      super(HttpStatus.PAYMENT_REQUIRED);
    }
  }
}
