// A browser can import this file.

/** The words by which the map and a saga's state name each kind of incident. */
export const INCIDENT_TITLES = {
  'service-unready': 'service not ready',
  'servers-silent': 'a server is silent',
  'parts-silent': 'no answer',
  'worker-paused': 'worker paused',
  'provider-down': 'provider down',
  'provider-busy': 'provider busy',
  'worker-hangs': 'worker hangs',
  'worker-failing': 'failing',
  'dead-letters': 'dead letters',
  'parked-events': 'parked events',
  'source-fails': 'source fails',
  'view-stopped': 'view stopped',
  'view-lags': 'view lags',
  'schedule-paused': 'schedule paused',
  'schedule-late': 'schedule late',
  'sagas-in-need': 'needs an operator',
  'sagas-wait': 'sagas wait',
  'sagas-timed-out': 'timeouts',
} as const;

/** A page of the console, by the segments and the query of its address. */
export interface PageAddress {
  path: string[];
  query?: Record<string, string>;
}

/** One cause of trouble, with what it holds up and its cure. */
export interface Incident {
  kind: keyof typeof INCIDENT_TITLES;
  /** The queue, consumer group, view, source, schedule or saga that has the trouble. It is empty for services and servers. */
  subject: string;
  /** The services at which the map marks the incident. */
  services: string[];
  /** A sentence without its full stop. */
  cause: string;
  /** The latest error, as its code has thrown it. */
  error?: string | undefined;
  holdsUp: { text: string; page?: PageAddress }[];
  cure: { advice: string; title: string; page: PageAddress; command?: string };
}

/** Puts an incident into one line, as `tradewind status` prints it. */
export function describeIncident({ cause, error, holdsUp, cure: { advice, command } }: Incident): string {
  return [
    error === undefined ? `${cause}.` : `${cause} (${error}).`,
    ...(holdsUp.length > 0 ? [`It holds up ${holdsUp.map(({ text }) => text).join(', and ')}.`] : []),
    command === undefined ? `${advice}.` : `${advice}: tradewind ${command}`,
  ].join(' ');
}
