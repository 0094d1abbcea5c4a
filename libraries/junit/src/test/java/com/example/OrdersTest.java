package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.defradb.junit.NodeExtension;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrdersTest {
  @RegisterExtension
  final NodeExtension node = NodeExtension.withTypes("type Order { item: String  quantity: Int }");

  @Test
  void anOrderIsStored() throws Exception {
    var client = node.client(); // a program of yours gets node.url()
    client.graphql(
        "mutation { create_Order(input: {item: \"tea\", quantity: 2}) { _docID } }", Map.of());

    var orders = client.graphql("{ Order { item quantity } }", Map.of()).path("Order");

    assertEquals("[{\"item\":\"tea\",\"quantity\":2}]", orders.toString());
  }
}
