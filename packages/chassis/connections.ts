import { Counter, Gauge, type Registry } from 'prom-client';

/** The connection counts of one client of a server. */
export interface ConnectionCounts {
  busy: number;
  idle: number;
  /** The number of callers that wait for a free connection. */
  waiting: number;
  /** The number of connections that broke so far. The client replaces them by itself. */
  lost: number;
}

/** Registers a client whose connections are to be shown in the metrics. */
export type WatchConnections = (server: 'postgres' | 'kafka' | 'rabbitmq', read: () => ConnectionCounts) => void;

/** Registers metrics for the connections of a service's clients, summed by server. */
export function watchConnections(registry: Registry): WatchConnections {
  const clients: { server: string; read: () => ConnectionCounts }[] = [];
  const registers = [registry];
  new Gauge({
    name: 'server_connections',
    help: 'Open connections to databases and brokers: busy or idle.',
    labelNames: ['server', 'state'],
    registers,
    collect() {
      this.reset();
      for (const { server, read } of clients) {
        const { busy, idle } = read();
        this.inc({ server, state: 'busy' }, busy);
        this.inc({ server, state: 'idle' }, idle);
      }
    },
  });
  new Gauge({
    name: 'server_connections_awaited',
    help: 'Statements that wait for a connection to become free.',
    labelNames: ['server'],
    registers,
    collect() {
      this.reset();
      for (const { server, read } of clients) this.inc({ server }, read().waiting);
    },
  });
  new Counter({
    name: 'server_connections_lost_total',
    help: 'Connections to databases and brokers that broke.',
    labelNames: ['server'],
    registers,
    collect() {
      this.reset();
      for (const { server, read } of clients) this.inc({ server }, read().lost);
    },
  });
  return (server, read) => clients.push({ server, read });
}
