const LOOPBACK = ['127.0.0.1', '::1', '::ffff:127.0.0.1'];

/** Whether a connection comes from this machine or pod, as that of `kubectl port-forward` does. */
export function isLoopback(remoteAddress = ''): boolean {
  return LOOPBACK.includes(remoteAddress);
}

/** Whether a host name or address, as in a URL or a setting, stands for this machine alone. */
export function isLoopbackHost(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[?::1]?)$/i.test(host);
}
