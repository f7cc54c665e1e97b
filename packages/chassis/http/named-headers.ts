/** Matches the headers with a caller's identity or token, and those that a gateway or proxy writes itself. */
const RESERVED =
  /^(x-(caller|forwarded|console)(-.*)?|x-deadline|x-depends-on|x-read-wait|x-request-id|x-real-ip|authorization|forwarded|via|trace(parent|state)|host|content-length|expect|connection|keep-alive|proxy-.*|te|trailer|transfer-encoding|upgrade)$/;

/** Whether a route may have the gateway forward the client's header of this lower-case name. Some servers read `_` as `-`. */
export function mayNameHeader(name: string): boolean {
  return /^[a-z][a-z0-9_-]*$/.test(name) && !RESERVED.test(name.replaceAll('_', '-'));
}

/** A route may name this header too. It then gets the client's address as the gateway has found it, and never the client's own text. */
export const CLIENT_ADDRESS = 'x-forwarded-for';
