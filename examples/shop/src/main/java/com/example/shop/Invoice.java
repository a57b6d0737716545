package com.example.shop;

/** The invoice of an order. Its amount includes the tax, and its record has the same form as an order's. */
record Invoice(long orderId, String customer, long cents) {
    private static final int TAX_PERCENT = 20;

    static Invoice of(Order order) {
        return new Invoice(order.id(), order.customer(), order.cents() * (100 + TAX_PERCENT) / 100);
    }

    static Invoice parse(String text) {
        String[] fields = text.split(",");
        return new Invoice(Long.parseLong(fields[0]), fields[1], Long.parseLong(fields[2]));
    }

    String text() {
        return orderId + "," + customer + "," + cents;
    }
}
