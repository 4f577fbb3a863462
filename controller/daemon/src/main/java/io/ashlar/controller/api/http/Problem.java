package io.ashlar.controller.api.http;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * An answer that is an error, as RFC 9457 has it, with members of our own.
 *
 * @param status of HTTP
 * @param code for programs; a refusal's kind
 * @param title what failed
 * @param detail why
 * @param remedy what to do
 * @param present the object as it is now, if the request was about another state of it; else null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record Problem(
    int status, String code, String title, String detail, String remedy, Object present) {}
