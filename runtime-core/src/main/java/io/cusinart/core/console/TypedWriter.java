package io.cusinart.core.console;

import java.util.function.BiFunction;

/**
 * The function {@link LiveSetting#with} of a key that has a type. It separates the check of the
 * range from the checks of the record. Immutable.
 *
 * @param unchecked returns the record with a value that may be out of range, as a configured one
 *     may be
 */
record TypedWriter<S>(SettingType<?> type, BiFunction<S, String, S> unchecked)
    implements BiFunction<S, String, S> {

  @Override
  public S apply(S settings, String text) {
    if (!type.allows(text)) {
      throw new IllegalArgumentException(text);
    }
    return unchecked.apply(settings, text);
  }
}
