const LOOPBACK = ['127.0.0.1', '::1', '::ffff:127.0.0.1'];

/** Whether a connection comes from this machine or pod, as that of `kubectl port-forward` does. */
export function isLoopback(remoteAddress = ''): boolean {
  return LOOPBACK.includes(remoteAddress);
}
