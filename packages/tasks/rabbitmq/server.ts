import type { Options } from 'amqplib';

/** Address and user, for the driver and the management API. */
export interface RabbitServerAddress {
  amqp: Options.Connect;
  vhost: string;
  user: string;
  password: string;
  tls?: { readonly ca?: string };
}

/**
 * Parses a RabbitMQ URL.
 * @throws TypeError if it is not an amqp(s) URL
 */
export function parseServerUrl(url: string, tls?: RabbitServerAddress['tls']): RabbitServerAddress {
  const { protocol, hostname, port, username, password, pathname } = new URL(url);
  if (protocol !== 'amqp:' && protocol !== 'amqps:')
    throw new TypeError(`the URL begins with ${protocol}//, not with amqp:// or amqps://`);
  const vhost = decodeURIComponent(pathname.slice(1)) || '/';
  const user = decodeURIComponent(username) || 'guest';
  const secret = decodeURIComponent(password) || 'guest';
  return {
    amqp: {
      // The driver decodes the virtual host once more.
      protocol: protocol.slice(0, -1),
      hostname: hostname.replace(/^\[|\]$/g, ''),
      vhost: encodeURIComponent(vhost),
      username: user,
      password: secret,
      ...(port !== '' && { port: Number(port) }),
    },
    vhost,
    user,
    password: secret,
    ...(tls && { tls }),
  };
}
