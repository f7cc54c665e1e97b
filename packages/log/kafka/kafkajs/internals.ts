import { createRequire } from 'node:module';
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { tlsOptions, type BrokerAddress, type BrokerConnectionOptions } from '../broker-connection.ts';

/** A request and the decoder of its response. `parse` throws at the first error code in the response. */
export interface RequestExchange<Decoded> {
  request: unknown;
  response: { decode(data: Buffer): Promise<Decoded>; parse(decoded: Decoded): Promise<unknown> };
}

export interface KafkajsConnection {
  isConnected(): boolean;
  connect(): Promise<unknown>;
  disconnect(): Promise<unknown>;
  authenticate(): Promise<void>;
  setVersions(versions: ApiVersions): void;
  setSupportAuthenticationProtocol(supported: boolean): void;
  send<Decoded>(exchange: RequestExchange<Decoded>): Promise<Decoded>;
  rejectRequests(error: Error): void;
  requestQueue: { pending: unknown[]; scheduleCheckPendingRequests(): void };
}

/** The newest request version that a broker supports, by API key. */
export type ApiVersions = Record<number, { maxVersion: number }>;

export interface KafkajsEncoder {
  writeInt8(value: number): KafkajsEncoder;
  writeBuffer(value: Buffer): KafkajsEncoder;
  writeBoolean(value: boolean): KafkajsEncoder;
  writeString(value: string | null): KafkajsEncoder;
  writeArray(values: KafkajsEncoder[]): KafkajsEncoder;
}

export interface KafkajsDecoder {
  readInt8(): number;
  readInt16(): number;
  readInt32(): number;
  readString(): string | null;
  readArray<Item>(read: (decoder: KafkajsDecoder) => Item): Item[];
}

export interface KafkajsInternals {
  Connection: new (options: object) => KafkajsConnection;
  requests: Record<
    string,
    { versions: string[]; protocol(at: { version: number }): (options: object) => RequestExchange<unknown> }
  >;
  apiKeys: Record<string, number>;
  Encoder: new () => KafkajsEncoder;
  Decoder: new (data: Buffer) => KafkajsDecoder;
}

const require = createRequire(import.meta.url);

/**
 * Loads kafkajs' connection and protocol modules on first use. It does not export them, so they are required by path.
 */
export function loadInternals(): KafkajsInternals {
  return {
    Connection: require('kafkajs/src/network/connection') as KafkajsInternals['Connection'],
    requests: (require('kafkajs/src/protocol/requests') as Pick<KafkajsInternals, 'requests'>).requests,
    apiKeys: require('kafkajs/src/protocol/requests/apiKeys') as KafkajsInternals['apiKeys'],
    Encoder: require('kafkajs/src/protocol/encoder') as KafkajsInternals['Encoder'],
    Decoder: require('kafkajs/src/protocol/decoder') as KafkajsInternals['Decoder'],
  };
}

/**
 * Removes the timer that kafkajs sets after each response, whose negative delay Node.js warns about. Only throttled
 * clients need it.
 */
export function withoutIdleTimers({ requestQueue }: KafkajsConnection): void {
  const schedule = requestQueue.scheduleCheckPendingRequests.bind(requestQueue);
  requestQueue.scheduleCheckPendingRequests = () => {
    if (requestQueue.pending.length > 0) schedule();
  };
}

const silentLogger = {
  namespace: () => silentLogger,
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

interface SocketOptions {
  host: string;
  port: number;
  ssl: object | null;
  onConnect(): void;
}

/** Creates a socket as kafkajs does, but without Nagle's algorithm, which delays small requests. */
function socketFactory({ host, port, ssl, onConnect }: SocketOptions): Socket {
  const socket = ssl
    ? connectTls({ host, port, ...(isIP(host) ? {} : { servername: host }), ...ssl }, onConnect)
    : connectTcp({ host, port }, onConnect);
  return socket.setNoDelay(true).setKeepAlive(true, 60_000);
}

export function connectionOptions(
  { host, port }: BrokerAddress,
  { clientId, tls, sasl }: BrokerConnectionOptions,
): object {
  return {
    host,
    port,
    clientId,
    socketFactory,
    logger: silentLogger,
    connectionTimeout: 3_000,
    requestTimeout: 600_000,
    ssl: tls ? tlsOptions(tls) : null,
    sasl: sasl ? { ...sasl } : null,
    // The connection pool has the timeouts: it closes a connection that does not answer.
    enforceRequestTimeout: false,
  };
}
