package io.cusinart.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.converter.StringHttpMessageConverter;
import org.springframework.http.converter.cbor.MappingJackson2CborHttpMessageConverter;
import org.springframework.http.converter.json.MappingJackson2HttpMessageConverter;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** The class path of the tests has the original CBOR module. */
@SuppressWarnings("removal") // Spring 7 has deprecated its support for Jackson 2.
final class CborAutoConfigurationTest {

  private final HttpMessageConverter<?> cbor = new MappingJackson2CborHttpMessageConverter();
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(CborAutoConfiguration.class));

  private List<HttpMessageConverter<?>> keptBeside(
      HttpMessageConverter<?> other, ApplicationContextRunner runner) {
    var converters = new ArrayList<HttpMessageConverter<?>>(List.of(other, cbor));
    runner.run(
        context -> context.getBean(WebMvcConfigurer.class).extendMessageConverters(converters));
    return converters;
  }

  @Test
  void cborIsRemovedUnlessTheApplicationMayWantIt() {
    var text = new StringHttpMessageConverter();

    assertThat(keptBeside(text, application)).containsExactly(text);
    assertThat(keptBeside(new MappingJackson2HttpMessageConverter(), application)).contains(cbor);
    assertThat(keptBeside(text, application.withBean(HttpMessageConverter.class, () -> cbor)))
        .contains(cbor);
  }
}
