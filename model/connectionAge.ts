/**
 * The age at which an ingress controller should close a connection with its next response. A load balancer in `tcp` mode cannot ask
 * a client to leave, so runs wait for that: 30 s, which also covers a client that pauses between requests.
 */
export const CONNECTION_AGE_SECONDS = 10;
