/** A shop that bills its orders through Lograft. {@link com.example.shop.Shop} starts each part as a process. */
package com.example.shop;
