package com.example.stock;

import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.TableSpec;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/// Counts deliveries to a warehouse.
@SpringBootApplication
@RestController
public class StockApplication {
  private final Table stock;

  StockApplication(Gamut gamut) {
    stock = gamut.openTable(TableSpec.consensus("stock"));
  }

  @PostMapping("/deliveries/{article}")
  long deliver(@PathVariable String article) {
    return stock.counter(article).add(1);
  }

  public static void main(String[] arguments) {
    SpringApplication.run(StockApplication.class, arguments);
  }
}
