/**
 * Runs and reaches gRPC servers, with overload protection and mutual TLS. It may use no other
 * package of its module.
 */
package io.ashlar.grpc;
