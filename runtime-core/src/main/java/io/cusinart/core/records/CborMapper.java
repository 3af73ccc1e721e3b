package io.cusinart.core.records;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.cusinart.core.records.libraries.CborFactories;

/** Holds Jackson's mapper, which is slow to create and is needed only for some leaves. */
final class CborMapper {

  static final ObjectMapper INSTANCE =
      JsonMapper.builder(CborFactories.create())
          .addModules(new JavaTimeModule(), new Jdk8Module())
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .build();

  private CborMapper() {}
}
