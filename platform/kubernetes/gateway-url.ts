/**
 * Reads the gateway's URL from a pod's environment.
 * @throws Error in one line
 */
export function readGatewayUrl({ GATEWAY_URL: origin }: NodeJS.ProcessEnv): string {
  if (!origin) throw new Error('GATEWAY_URL must say where the gateway is');
  return origin.replace(/\/$/, '');
}
