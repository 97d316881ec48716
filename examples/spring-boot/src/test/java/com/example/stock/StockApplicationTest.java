package com.example.stock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.web.client.RestClient;

@SpringBootTest(
    webEnvironment = WebEnvironment.RANDOM_PORT,
    properties = "gamut.embedded.enabled=true")
class StockApplicationTest {
  @Test
  void aDeliveryIsCountedAndMeasured(@LocalServerPort int port) {
    RestClient http = RestClient.create("http://127.0.0.1:" + port);

    assertThat(http.post().uri("/deliveries/tv").retrieve().body(Long.class)).isEqualTo(1);
    assertThat(http.get().uri("/actuator/health").retrieve().body(String.class))
        .contains("\"gamut\":{\"status\":\"UP\"}");
    assertThat(http.get().uri("/actuator/metrics/gamut.client.calls").retrieve().body(String.class))
        .contains("stock");
  }
}
