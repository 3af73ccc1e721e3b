package io.cusinart.files.internal.s3;

/**
 * The polynomial of a reflected CRC that starts with all bits set and inverts its result.
 * Immutable.
 *
 * @param reflected the coefficients without the leading one; the highest bit is that of x^0
 */
record CrcPolynomial(long reflected, int bits) {

  static final CrcPolynomial CRC32 = new CrcPolynomial(0xEDB8_8320L, Integer.SIZE);
  static final CrcPolynomial CRC32C = new CrcPolynomial(0x82F6_3B78L, Integer.SIZE);
  static final CrcPolynomial CRC64NVME =
      new CrcPolynomial(Crc64Nvme.REFLECTED_POLYNOMIAL, Long.SIZE);

  /**
   * Returns the CRC of two joined sequences of bytes from their CRCs, by the method of zlib's
   * {@code crc32_combine}: the first is multiplied by x^8 for each byte of the second sequence, and
   * that power is found by repeated squaring.
   */
  long combine(long first, long second, long secondBytes) {
    long shifted = first;
    long power = 1L << (bits - 1 - Byte.SIZE);
    for (long rest = secondBytes; rest > 0; rest >>= 1) {
      if ((rest & 1) != 0) {
        shifted = multiply(shifted, power);
      }
      power = multiply(power, power);
    }
    return shifted ^ second;
  }

  /** Multiplies modulo this polynomial, by Horner's rule. */
  private long multiply(long left, long right) {
    long product = 0;
    for (int bit = 0; bit < bits; bit++) {
      product = (product >>> 1) ^ ((product & 1) == 0 ? 0 : reflected);
      product ^= ((left >>> bit) & 1) == 0 ? 0 : right;
    }
    return product;
  }
}
