package com.example.shop;

/** An order. The key of its record is the customer, and the value is a text such as {@code 7,ann@example.com,1000}. */
record Order(long id, String customer, long cents) {

    static Order parse(String text) {
        String[] fields = text.split(",");
        return new Order(Long.parseLong(fields[0]), fields[1], Long.parseLong(fields[2]));
    }

    String text() {
        return id + "," + customer + "," + cents;
    }
}
